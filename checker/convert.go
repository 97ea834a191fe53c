package checker

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

// ValueOf converts a Go value, such as a number, a text, a struct or a map. A struct becomes a map
// with its field names as keys, and []byte becomes a text. A pointer is converted like the value
// that it points to, and an error like its text. ValueOf panics for channels, functions and values
// that contain themselves.
func ValueOf(v any) Value {
	switch v := v.(type) {
	case nil:
		return Nil
	case Value:
		return v
	case error:
		return String(v.Error())
	}
	return valueOf(reflect.ValueOf(v), 0)
}

func valueOf(v reflect.Value, depth int) Value {
	if depth > format.MaxValue {
		panic(fmt.Sprintf("checker: a %s nested deeper than %d levels", v.Type(), format.MaxValue))
	}
	if v.Type() == reflect.TypeFor[Value]() {
		return Value{Kind(v.Field(0).Uint()), v.Field(1).Int(), v.Field(2).String()}
	}
	switch v.Kind() {
	case reflect.Bool:
		return Bool(v.Bool())
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return Int(v.Int())
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64, reflect.Uintptr:
		if n := v.Uint(); n > 1<<63-1 {
			return other(strconv.FormatUint(n, 10))
		}
		return Int(int64(v.Uint()))
	case reflect.Float32, reflect.Float64:
		return other(strconv.FormatFloat(v.Float(), 'g', -1, 64))
	case reflect.String:
		return String(v.String())
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			return Nil
		}
		return valueOf(v.Elem(), depth+1)
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			return String(string(v.Bytes()))
		}
		elems := make([]Value, v.Len())
		for i := range elems {
			elems[i] = valueOf(v.Index(i), depth+1)
		}
		return List(elems...)
	case reflect.Map:
		return mapValue(v, depth)
	case reflect.Struct:
		entries := make([]string, v.NumField())
		for i := range entries {
			entries[i] = ":" + v.Type().Field(i).Name + " " + valueOf(v.Field(i), depth+1).String()
		}
		return entriesValue(entries)
	}
	panic(fmt.Sprintf("checker: a %s cannot be a value of a history", v.Type()))
}

func mapValue(v reflect.Value, depth int) Value {
	entries := make([]string, 0, v.Len())
	for it := v.MapRange(); it.Next(); {
		entries = append(entries, valueOf(it.Key(), depth+1).String()+" "+valueOf(it.Value(), depth+1).String())
	}
	return entriesValue(entries)
}

// entriesValue returns the value of a map. Its text is the same as when the EDN reader reads this
// map.
func entriesValue(entries []string) Value {
	slices.Sort(entries)
	return other("{" + strings.Join(entries, ", ") + "}")
}

// Decode stores v in the variable that into points to. It returns an error if the types do not
// match. Nil matches every type.
func (v Value) Decode(into any) error {
	p := reflect.ValueOf(into)
	if p.Kind() != reflect.Pointer || p.IsNil() {
		panic(fmt.Sprintf("checker: Decode needs a pointer, not %T", into))
	}
	return decode(v, p.Elem())
}

func decode(v Value, to reflect.Value) error {
	misfit := fmt.Errorf("%s is not of type %s", shorten(v.String(), 40), to.Type())
	if to.Type() == reflect.TypeFor[Value]() {
		to.Set(reflect.ValueOf(v))
		return nil
	}
	if v.IsNil() {
		to.SetZero()
		return nil
	}
	switch to.Kind() {
	case reflect.Interface:
		if to.NumMethod() > 0 {
			return misfit
		}
		to.Set(reflect.ValueOf(v.plain()))
		return nil
	case reflect.Pointer:
		to.Set(reflect.New(to.Type().Elem()))
		return decode(v, to.Elem())
	case reflect.Struct, reflect.Map:
		return decodeEntries(v, to, misfit)
	case reflect.Slice, reflect.Array:
		return decodeList(v, to, misfit)
	}
	text := v.text
	switch {
	case v.kind == KindBool && to.Kind() == reflect.Bool:
		to.SetBool(v.num == 1)
	case v.kind == KindString && to.Kind() == reflect.String:
		to.SetString(text)
	case v.kind == KindInt && to.CanInt() && !to.OverflowInt(v.num):
		to.SetInt(v.num)
	case v.kind == KindInt && to.CanUint() && v.num >= 0 && !to.OverflowUint(uint64(v.num)):
		to.SetUint(uint64(v.num))
	case to.CanFloat() && (v.kind == KindInt || v.kind == KindOther):
		f, err := strconv.ParseFloat(v.String(), 64)
		if err != nil {
			return misfit
		}
		to.SetFloat(f)
	default:
		return misfit
	}
	return nil
}

// plain returns the value as nil, a bool, int, string or []any. Values of other kinds are returned
// unchanged.
func (v Value) plain() any {
	switch v.kind {
	case KindNil:
		return nil
	case KindBool:
		return v.num == 1
	case KindInt:
		return int(v.num)
	case KindString:
		return v.text
	case KindList:
		elems, _ := v.Elems()
		list := make([]any, len(elems))
		for i, e := range elems {
			list[i] = e.plain()
		}
		return list
	}
	return v
}

func decodeList(v Value, to reflect.Value, misfit error) error {
	if v.kind == KindString && to.Kind() == reflect.Slice && to.Type().Elem().Kind() == reflect.Uint8 {
		to.SetBytes([]byte(v.text))
		return nil
	}
	elems, ok := v.Elems()
	if !ok || to.Kind() == reflect.Array && to.Len() != len(elems) {
		return misfit
	}
	if to.Kind() == reflect.Slice {
		to.Set(reflect.MakeSlice(to.Type(), len(elems), len(elems)))
	}
	for i, e := range elems {
		if err := decode(e, to.Index(i)); err != nil {
			return err
		}
	}
	return nil
}

func decodeEntries(v Value, to reflect.Value, misfit error) error {
	n, err := format.Parse(v.text)
	if err != nil || v.kind != KindOther || n.Kind != format.Map {
		return misfit
	}
	if to.Kind() == reflect.Map {
		to.Set(reflect.MakeMap(to.Type()))
	}
	for i := 0; i+1 < len(n.Kids); i += 2 {
		if to.Kind() == reflect.Struct {
			f := to.FieldByName(n.Kids[i].Name())
			if !f.IsValid() || !f.CanSet() {
				return misfit
			}
			if err := decode(formValue(&n.Kids[i+1]), f); err != nil {
				return err
			}
			continue
		}
		key, elem := reflect.New(to.Type().Key()).Elem(), reflect.New(to.Type().Elem()).Elem()
		if err := decode(formValue(&n.Kids[i]), key); err != nil {
			return err
		}
		if err := decode(formValue(&n.Kids[i+1]), elem); err != nil {
			return err
		}
		to.SetMapIndex(key, elem)
	}
	return nil
}
