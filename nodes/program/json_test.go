package program

import (
	"fmt"
	"math/big"
	"testing"

	"github.com/tidwall/gjson"
)

func TestEquals(t *testing.T) {
	for _, c := range []struct {
		json, file string
		want       bool
	}{
		{"9.9", "9.90", true}, {"1e3", "1000", true}, {"-0.0", "0", true}, {"0.5", ".5", true}, {"12E-1", "+1.2", true},
		{"1e999999999999", "10e999999999998", true}, {"9007199254740993", "9007199254740992", false}, {"-1", "1", false},
		{"7", "007", false}, {`"9.9"`, "9.90", false}, {`"7"`, "7", true}, {"0", "", false}, {"0", ".", false}, {"null", "null", true},
		{`{"a":[1.0],"b":"x"}`, `{"b": "x", "a": [1]}`, true}, {"[1,2]", "[2, 1]", false}, {`["1"]`, "[1]", false},
	} {
		if got := equals(gjson.Parse(c.json), c.file); got != c.want {
			t.Errorf("%s equals %s: %v", c.json, c.file, got)
		}
	}
}

// FuzzPlainNumber compares with package big, which writes out each number.
func FuzzPlainNumber(f *testing.F) {
	f.Add("9.90", "99e-1")
	f.Add("1000", "1e3")
	f.Add("1e40", "1e41")
	f.Fuzz(func(t *testing.T, a, b string) {
		plainA, okA := plainNumber(a)
		plainB, okB := plainNumber(b)
		if !okA || !okB {
			return
		}
		x, fitsA := new(big.Rat).SetString(a)
		y, fitsB := new(big.Rat).SetString(b)
		if fitsA && fitsB && (x.Cmp(y) == 0) != (plainA == plainB) {
			t.Errorf("%s is %s, and %s is %s", a, plainA, b, plainB)
		}
	})
}

func TestReadAnswers(t *testing.T) {
	for _, c := range []struct{ workload, operation, path, body, want string }{
		{"register", "read", "", "1.001e+06", "1001000"},
		{"register", "read", "", `"1000"`, "1000"},
		{"register", "read", "", "null", "nil"},
		{"register", "read", "{key}", `{"a.b": 1000}`, "1000"},
		{"register", "read", "", "1000.5", "error"},
		{"counter", "read", "", "", "0"},
		{"counter", "add-and-get", "", "", "error"},
		{"set", "read", "", `[1000, "2000"]`, "[1000 2000]"},
		{"set", "read", "", `[{"id": 1000}]`, "error"},
		{"set", "read", "", "1000,2000", "error"},
		{"queue", "dequeue", "", "-1", "error"},
	} {
		r := reading{&request{value: c.path}, c.workload, c.operation, map[string]string{"key": "a.b"}}
		value, err := r.read(c.body)
		got := fmt.Sprint(value)
		if err != nil {
			got = "error"
		}
		if got != c.want {
			t.Errorf("%s of a %s reads %s as %s, expected %s: %v", c.operation, c.workload, c.body, got, c.want, err)
		}
	}
}
