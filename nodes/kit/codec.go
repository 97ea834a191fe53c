package kit

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"
	"slices"

	"github.com/orrery-sim/orrery/checker"
)

// Encode returns a value in the format of a [Journal], for protocols that handle commands or
// snapshots as bytes.
func Encode[T any](v T) []byte {
	c := codec{b: make([]byte, 0, 64)} // enough for most commands
	c.code(reflect.ValueOf(&v).Elem())
	return c.b
}

// Decode returns the value that Encode was given.
func Decode[T any](b []byte) (v T) {
	c := codec{b: b, reads: true}
	c.code(reflect.ValueOf(&v).Elem())
	return v
}

// codec appends values to b, or reads them from there: numbers as varints, texts and lists
// behind their length, maps in the order of their keys, and the exported fields of structs.
// One function does both, so the two cannot differ.
type codec struct {
	b     []byte
	reads bool
}

func (c *codec) number(n uint64) uint64 {
	if !c.reads {
		c.b = binary.AppendUvarint(c.b, n)
		return n
	}
	n, size := binary.Uvarint(c.b)
	c.b = c.b[size:]
	return n
}

func (c *codec) flag(is bool) bool {
	n := uint64(0)
	if is {
		n = 1
	}
	return c.number(n) == 1
}

func (c *codec) text(s string) string {
	n := c.number(uint64(len(s)))
	if !c.reads {
		if cap(c.b)-len(c.b) < 2*len(s) {
			c.b = slices.Grow(c.b, len(c.b)+2*len(s)) // append would copy a snapshot after each quarter
		}
		c.b = append(c.b, s...)
		return s
	}
	s, c.b = string(c.b[:n]), c.b[n:]
	return s
}

// bytes returns a slice of the input, not a copy.
func (c *codec) bytes(b []byte) []byte {
	n := c.number(uint64(len(b)))
	if !c.reads {
		c.b = append(c.b, b...)
		return b
	}
	b, c.b = c.b[:n:n], c.b[n:]
	return b
}

// code writes v, or reads it. It must be addressable.
func (c *codec) code(v reflect.Value) {
	switch v.Kind() {
	case reflect.Bool:
		if is := c.flag(v.Bool()); c.reads {
			v.SetBool(is)
		}
	case reflect.Int, reflect.Int32, reflect.Int64:
		if n := c.number(uint64(v.Int())); c.reads {
			v.SetInt(int64(n))
		}
	case reflect.Uint8, reflect.Uint32, reflect.Uint64:
		if n := c.number(v.Uint()); c.reads {
			v.SetUint(n)
		}
	case reflect.String:
		if s := c.text(v.String()); c.reads {
			v.SetString(s)
		}
	case reflect.Pointer:
		if c.flag(!v.IsNil()) {
			if c.reads {
				v.Set(reflect.New(v.Type().Elem()))
			}
			c.code(v.Elem())
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			if b := c.bytes(v.Bytes()); c.reads {
				v.SetBytes(b)
			}
			return
		}
		if n := int(c.number(uint64(v.Len()))); c.reads && n > 0 {
			v.Set(reflect.MakeSlice(v.Type(), n, n))
		}
		for i := range v.Len() {
			c.code(v.Index(i))
		}
	case reflect.Struct:
		if v.Type() == valueType {
			c.value(v.Addr().Interface().(*checker.Value))
			return
		}
		for i := range v.NumField() {
			if f := v.Field(i); f.CanSet() {
				c.code(f)
			}
		}
	case reflect.Map:
		if v.Type().Key().Kind() == reflect.String {
			c.table(v)
			return
		}
		fallthrough // the order of other keys would be random
	default:
		panic(fmt.Sprintf("kit: a journal cannot hold a %v", v.Type()))
	}
}

func (c *codec) table(v reflect.Value) {
	n := int(c.number(uint64(v.Len())))
	key := reflect.New(v.Type().Key()).Elem()
	if c.reads {
		v.Set(reflect.MakeMapWithSize(v.Type(), n))
		elem := reflect.New(v.Type().Elem()).Elem()
		for range n {
			elem.SetZero()
			c.code(key)
			c.code(elem)
			v.SetMapIndex(key, elem)
		}
		return
	}
	names := make([]string, 0, n)
	for entry := v.MapRange(); entry.Next(); {
		key.SetIterKey(entry)
		names = append(names, key.String())
	}
	slices.Sort(names)
	elem := reflect.New(v.Type().Elem()).Elem()
	for _, name := range names {
		key.SetString(name)
		elem.Set(v.MapIndex(key))
		c.text(name)
		c.code(elem)
	}
}

var valueType = reflect.TypeFor[checker.Value]()

// value writes an integer as such, and every other value as its text.
func (c *codec) value(x *checker.Value) {
	n, isInt := x.Int()
	if c.flag(isInt) {
		if n = int64(c.number(uint64(n))); c.reads {
			*x = checker.Int(n)
		}
		return
	}
	const encodedNil = "\x03nil"
	if c.reads && bytes.HasPrefix(c.b, []byte(encodedNil)) {
		*x, c.b = checker.Nil, c.b[len(encodedNil):]
		return
	}
	text := c.text(x.String())
	if !c.reads {
		return
	}
	var err error
	if *x, err = checker.ParseValue(text); err != nil {
		panic(fmt.Sprintf("kit: a value in a journal: %v", err))
	}
}
