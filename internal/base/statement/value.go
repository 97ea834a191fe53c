package statement

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Numbers of types, from PostgreSQL's table pg_type.
const (
	typeBool, typeBytes                = 16, 17
	typeInt8, typeInt2, typeInt4       = 20, 21, 23
	typeText, typeVarchar, typeJSONB   = 25, 1043, 3802
	typeFloat4, typeFloat8             = 700, 701
	typeTimestamp, typeTimestampInZone = 1114, 1184
	typeNumeric, typeUUID              = 1700, 2950
)

func row(values [][]byte, types, formats []int) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = value(v, i, types, formats)
	}
	if len(texts) == 1 {
		return texts[0]
	}
	return "(" + strings.Join(texts, ", ") + ")"
}

var number = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

// value returns the value at an index of a row as SQL. One format stands for all values, and none means text.
func value(b []byte, i int, types, formats []int) string {
	kind := 0
	if i < len(types) {
		kind = types[i]
	}
	switch {
	case b == nil:
		return "NULL"
	case len(formats) > 0 && formats[min(i, len(formats)-1)] == 1:
		return binaryValue(b, kind)
	case kind == typeBool:
		return strconv.FormatBool(len(b) > 0 && b[0] == 't')
	case kind != typeText && kind != typeVarchar && number.Match(b):
		return short(string(b), longestValue)
	}
	return quoted(string(b))
}

func quoted(text string) string {
	return "'" + strings.ReplaceAll(short(text, longestValue), "'", "''") + "'"
}

func binaryValue(b []byte, kind int) string {
	const year2000 = 946_684_800_000_000 // in microseconds since 1970
	switch {
	case kind == typeBool:
		return strconv.FormatBool(signed(b) != 0)
	case kind == typeInt2 || kind == typeInt4 || kind == typeInt8:
		return strconv.FormatInt(signed(b), 10)
	case kind == typeFloat4:
		return fmt.Sprint(math.Float32frombits(uint32(signed(b))))
	case kind == typeFloat8:
		return fmt.Sprint(math.Float64frombits(uint64(signed(b))))
	case kind == typeTimestamp || kind == typeTimestampInZone:
		return quoted(time.UnixMicro(year2000 + signed(b)).UTC().Format("2006-01-02 15:04:05.999999"))
	case kind == typeUUID && len(b) == 16:
		return fmt.Sprintf("'%x-%x-%x-%x-%x'", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
	case kind == typeNumeric:
		return numeric(b)
	case kind == typeJSONB && len(b) > 0:
		return quoted(string(b[1:])) // after the version
	case kind != typeBytes && utf8.Valid(b) && !strings.ContainsRune(string(b), 0):
		return quoted(string(b))
	}
	return quoted(fmt.Sprintf(`\x%x`, b[:min(len(b), longestValue)]))
}

// numeric decodes a number in base 10,000, as numeric_send writes it.
func numeric(m Message) string {
	const negative = 0x4000
	_, weight, sign, scale := m.Int(2), m.Int(2), m.Int(2), m.Int(2)
	if sign != 0 && sign != negative || weight > longestValue || scale > longestValue {
		return "'…'"
	}
	whole, fraction := "", strings.Repeat("0000", min(max(-weight-1, 0), longestValue))
	for range weight + 1 {
		whole += fmt.Sprintf("%04d", m.Int(2))
	}
	for len(fraction) < scale {
		fraction += fmt.Sprintf("%04d", m.Int(2))
	}
	if whole = strings.TrimLeft(whole, "0"); whole == "" {
		whole = "0"
	}
	if sign == negative {
		whole = "-" + whole
	}
	if scale > 0 {
		whole += "." + fraction[:scale]
	}
	return short(whole, longestValue)
}
