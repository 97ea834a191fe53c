package checker

import (
	"slices"
	"strings"
)

// A list is kept as text, so that values can be compared with ==. The functions here read the most frequent texts
// much faster than the EDN parser.

// plainInteger reads the number at the beginning of a text, and returns its length. That is 0 unless the number has
// at most 18 digits and is written as [Value.String] writes it.
func plainInteger(text string) (n int64, length int) {
	const mostDigits = 18
	first := 0
	if text != "" && text[0] == '-' {
		first = 1
	}
	for length = first; length < len(text) && text[length]-'0' <= 9; length++ {
		n = 10*n + int64(text[length]-'0')
	}
	if length == first || length-first > mostDigits || text[first] == '0' && length > 1 {
		return 0, 0
	}
	if first == 1 {
		n = -n
	}
	return n, length
}

// isIntegerList reports whether a text is a list of whole numbers, exactly as [List] writes it.
func isIntegerList(text string) bool {
	if text == "[]" {
		return true
	}
	for before := byte('['); text != "" && text[0] == before; before = ' ' {
		_, length := plainInteger(text[1:])
		if length == 0 {
			return false
		}
		if text = text[1+length:]; text == "]" {
			return true
		}
	}
	return false
}

// plainElems returns the values between the brackets of a list if they are whole numbers, nil, keywords, texts
// without escapes, and lists of those.
func plainElems(text string) (elems []Value, ok bool) {
	if text == "" {
		return nil, true
	}
	room := 4 // most transactions, and each of their steps
	if _, length := plainInteger(text); length > 0 {
		room = 1 + strings.Count(text, " ")
	}
	elems = make([]Value, 0, room)
	for text != "" {
		v, length := plainValue(text)
		if length == 0 || length < len(text) && text[length] != ' ' {
			return nil, false
		}
		elems = append(elems, v)
		text = text[min(length+1, len(text)):]
	}
	return slices.Clip(elems), true
}

// plainValue reads the first of such values. For any other value, the length is 0.
func plainValue(text string) (v Value, length int) {
	switch text[0] {
	case '[':
		length = plainListLength(text)
		return Value{kind: KindList, text: text[:length]}, length
	case '"':
		if length = plainTextLength(text); length == 0 {
			return Nil, 0
		}
		return String(text[1 : length-1]), length
	case ':':
		keyword, _, _ := strings.Cut(text, " ")
		return other(keyword), len(keyword)
	case 'n':
		return Nil, len(text) - len(strings.TrimPrefix(text, "nil"))
	}
	n, length := plainInteger(text)
	return Int(n), length
}

// plainTextLength returns the length of a text with its quotes, or 0 if it has an escape.
func plainTextLength(text string) int {
	for i := 1; i < len(text) && text[i] != '\\'; i++ {
		if text[i] == '"' {
			return i + 1
		}
	}
	return 0
}

// plainListLength returns the length of a list with its brackets, or 0 if it has an escape.
func plainListLength(text string) int {
	depth := 0
	for i := 0; i < len(text); i++ {
		if text[i] < '[' && text[i] != '"' {
			continue
		}
		switch text[i] {
		case '[':
			depth++
		case ']':
			if depth--; depth == 0 {
				return i + 1
			}
		case '"':
			length := plainTextLength(text[i:])
			if length == 0 {
				return 0
			}
			i += length - 1
		case '\\':
			return 0
		}
	}
	return 0
}
