package story

import (
	"fmt"

	"github.com/orrery-sim/orrery/checker"
)

// does describes an operation without its client: "writes k0=7003".
func does(op *checker.Operation) string {
	parts, isList := op.Input.Elems()
	switch {
	case op.Op == "cas" && len(parts) == 2:
		return fmt.Sprintf("asks to swap %v for %v in %s", parts[0], parts[1], op.Key)
	case op.Op == "write" && op.Input.IsNil():
		return "deletes " + op.Key
	case op.Op == "send" && op.Key != "":
		return "sends " + op.Key + "=" + brief(op.Input)
	case (op.Op == "add" || op.Op == "add-and-get") && op.Key != "" && !op.Input.IsNil():
		return "adds " + brief(op.Input) + " to " + op.Key
	case op.Op == "write":
		return "writes " + op.Key + "=" + op.Input.String()
	case op.Op == "read":
		return "reads " + op.Key
	case op.Key == "": // a transaction
		return "runs " + brief(op.Input)
	case op.Input.IsNil() || isList:
		return "calls " + op.Op + " of " + op.Key
	}
	return "calls " + op.Op + " " + op.Input.String() + " of " + op.Key
}

// change names a write of a key: "k0=7003", or its deletion.
func change(key string, value checker.Value) string {
	if value.IsNil() {
		return "the deletion of " + key
	}
	return key + "=" + value.String()
}

// brief returns the text of a value, or its beginning if it is long.
func brief(v checker.Value) string {
	const most = 100
	text := v.String()
	if len(text) > most {
		text = text[:most] + ".."
	}
	return text
}
