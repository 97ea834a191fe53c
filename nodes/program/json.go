package program

import (
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
)

// lookUp returns the part of a JSON text at a path such as items.0.id.
func lookUp(body, path string) (part gjson.Result, found bool) {
	part = gjson.Get(body, path)
	return part, part.Exists() && gjson.Valid(body)
}

// fillPath replaces the placeholders of a JSON path. Each value is the name of one field, even if it has a dot.
func fillPath(path string, values map[string]string) string { return fill(path, values, gjson.Escape) }

// textOf returns a JSON value as files write it: a text has no quotes, and numbers keep all their digits.
func textOf(part gjson.Result) string {
	if part.Type == gjson.String {
		return part.Str
	}
	return part.Raw
}

// equals reports whether a JSON value is the one that the file writes as a text. Numbers compare by their exact values,
// and lists and objects by their content.
func equals(part gjson.Result, text string) bool {
	switch part.Type {
	case gjson.Number:
		number, ok := plainNumber(text)
		return ok && number == canonical(part)
	case gjson.JSON:
		return gjson.Valid(text) && canonical(gjson.Parse(text)) == canonical(part)
	}
	return textOf(part) == text
}

// canonical returns the same text for all ways to write a JSON value.
func canonical(part gjson.Result) string {
	var items []string
	switch {
	case part.Type == gjson.String:
		return strconv.Quote(part.Str)
	case part.IsArray():
		for _, item := range part.Array() {
			items = append(items, canonical(item))
		}
		return "[" + strings.Join(items, ",") + "]"
	case part.IsObject():
		part.ForEach(func(key, value gjson.Result) bool {
			items = append(items, canonical(key)+":"+canonical(value))
			return true
		})
		slices.Sort(items)
		return "{" + strings.Join(items, ",") + "}"
	}
	if number, ok := plainNumber(part.Raw); ok {
		return number
	}
	return part.Raw
}

// numberForm is a number of JSON, or of YAML with its further forms +1, .5 and 5.
var numberForm = regexp.MustCompile(`^([-+]?)(0|[1-9]\d*)?(?:\.(\d*))?(?:[eE]([-+]?\d{1,30}))?$`)

// plainNumber returns the same text for all ways to write a number: 1000 for 1e3, and 99e-1 for 9.90. It never rounds, and
// never writes out a huge number.
func plainNumber(text string) (number string, ok bool) {
	const mostZeros = 30
	m := numberForm.FindStringSubmatch(text)
	if m == nil || m[2]+m[3] == "" {
		return "", false
	}
	sign, fraction := strings.TrimPrefix(m[1], "+"), m[3]
	all := strings.TrimLeft(m[2]+fraction, "0")
	digits := strings.TrimRight(all, "0")
	if digits == "" {
		return "0", true
	}
	exponent := big.NewInt(int64(len(all) - len(digits) - len(fraction)))
	if given, ok := new(big.Int).SetString(m[4], 10); ok {
		exponent.Add(exponent, given)
	}
	if exponent.Sign() >= 0 && exponent.Cmp(big.NewInt(mostZeros)) <= 0 {
		return sign + digits + strings.Repeat("0", int(exponent.Int64())), true
	}
	return sign + digits + "e" + exponent.String(), true
}
