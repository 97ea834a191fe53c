package scene

import (
	"reflect"

	"github.com/orrery-sim/orrery/sim/record"
)

// MessageName returns the name of a message in a picture. Numbers and other plain values have none.
func MessageName(body any) string {
	name := record.Name(body)
	if typ := reflect.TypeOf(body); typ == nil || typ.String() == name {
		return ""
	}
	return name
}
