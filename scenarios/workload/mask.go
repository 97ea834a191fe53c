package workload

import "github.com/orrery-sim/orrery/checker"

// masked returns an answer without secrets. No workload writes a secret, so no verdict on the history depends on one.
func masked(v checker.Value, mask func(string) string) checker.Value {
	switch v.Kind() {
	case checker.KindNil, checker.KindInt, checker.KindBool:
		return v
	case checker.KindString:
		text, _ := v.Text()
		return checker.String(mask(text))
	}
	text := v.String()
	if mask(text) == text {
		return v
	}
	elems, isList := v.Elems()
	if !isList {
		return checker.String(mask(text))
	}
	for i := range elems {
		elems[i] = masked(elems[i], mask)
	}
	return checker.List(elems...)
}
