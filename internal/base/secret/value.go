package secret

import (
	"reflect"
	"slices"
)

// In returns a value with a mask applied to all its texts, so that a new field cannot be forgotten. It does not change its
// argument, and shares with it the parts that stay the same.
//
// It passes over the fields that JSON would not show, and those with one of the kept names. The value must have no cycle.
func In[T any](value T, mask func(string) string, kept ...string) T {
	masked, changed := walker{mask, kept}.walk(reflect.ValueOf(&value).Elem())
	if changed {
		reflect.ValueOf(&value).Elem().Set(masked)
	}
	return value
}

type walker struct {
	mask func(string) string
	kept []string
}

// walk returns a masked copy, if anything changes.
func (w walker) walk(v reflect.Value) (masked reflect.Value, changed bool) {
	switch v.Kind() {
	case reflect.String:
		text := w.mask(v.String())
		if text == v.String() {
			return v, false
		}
		return reflect.ValueOf(text).Convert(v.Type()), true
	case reflect.Interface:
		return w.walk(v.Elem())
	case reflect.Pointer:
		inner, changed := w.walk(v.Elem())
		if !changed {
			return v, false
		}
		masked = reflect.New(v.Type().Elem())
		masked.Elem().Set(inner)
		return masked, true
	case reflect.Struct:
		return w.fields(v)
	case reflect.Slice, reflect.Array:
		return w.items(v)
	case reflect.Map:
		return w.entries(v)
	}
	return v, false
}

func (w walker) fields(v reflect.Value) (masked reflect.Value, changed bool) {
	for i := range v.NumField() {
		f := v.Type().Field(i)
		if !f.IsExported() || f.Tag.Get("json") == "-" || slices.Contains(w.kept, f.Name) {
			continue
		}
		if field, differs := w.walk(v.Field(i)); differs {
			if !changed {
				masked, changed = copyOf(v), true
			}
			masked.Field(i).Set(field)
		}
	}
	return masked, changed
}

func (w walker) items(v reflect.Value) (masked reflect.Value, changed bool) {
	if v.Type().Elem().Kind() <= reflect.Complex128 { // numbers
		return v, false
	}
	for i := range v.Len() {
		if item, differs := w.walk(v.Index(i)); differs {
			if !changed {
				masked, changed = copyOf(v), true
			}
			masked.Index(i).Set(item)
		}
	}
	return masked, changed
}

// entries masks the values of a map. Its keys stay.
func (w walker) entries(v reflect.Value) (masked reflect.Value, changed bool) {
	for key, value := range v.Seq2() {
		if value, differs := w.walk(value); differs {
			if !changed {
				masked, changed = copyOf(v), true
			}
			masked.SetMapIndex(key, value)
		}
	}
	return masked, changed
}

// copyOf returns a struct, array, slice or map whose parts can be set.
func copyOf(v reflect.Value) reflect.Value {
	switch v.Kind() {
	case reflect.Slice:
		return reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v)
	case reflect.Map:
		copied := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			copied.SetMapIndex(key, value)
		}
		return copied
	}
	copied := reflect.New(v.Type()).Elem()
	copied.Set(v)
	return copied
}
