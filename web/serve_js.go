package web

import (
	"encoding/json"
	"syscall/js"

	"github.com/orrery-sim/orrery/scenarios"
)

// Serve gives the worker of a page one function, orrery(request, tell), and never returns. tell gets the
// parts of a record while the run goes on, and at last the answer or an error.
func Serve(systems scenarios.Catalog) {
	s := &session{systems: systems}
	js.Global().Set("orrery", js.FuncOf(func(_ js.Value, args []js.Value) any {
		text, tell := args[0].String(), args[1]
		go func() { // a callback must not block
			give := func(kind string, v any) {
				b, err := json.Marshal(v)
				if err != nil {
					kind, b = "error", []byte(err.Error())
				}
				tell.Invoke(kind, string(b))
			}
			var q query
			err := json.Unmarshal([]byte(text), &q)
			if err == nil {
				var answer any
				if answer, err = s.answer(q, func(part any) { give("part", part) }); err == nil {
					give("end", answer)
				}
			}
			if err != nil {
				give("error", err.Error())
			}
		}()
		return nil
	}))
	js.Global().Call("ready")
	select {}
}
