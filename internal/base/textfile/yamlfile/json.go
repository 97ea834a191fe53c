package yamlfile

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strconv"
)

var jsonString = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// FromJSON rewrites what JSON allows and the YAML parser does not: an emoji as a pair of \u escapes, \/, and tabs
// before a value. Lines keep their numbers. A text that is no JSON is returned unchanged.
func FromJSON(text []byte) []byte {
	if !json.Valid(text) {
		return text
	}
	return jsonString.ReplaceAllFunc(bytes.ReplaceAll(text, []byte("\t"), []byte(" ")), func(quoted []byte) []byte {
		var s string
		if json.Unmarshal(quoted, &s) != nil {
			return quoted
		}
		return strconv.AppendQuote(nil, s) // YAML has all escapes of Go
	})
}
