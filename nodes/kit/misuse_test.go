package kit

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestPreconditions(t *testing.T) {
	var log Log[uint64]
	for i := uint64(1); i <= 9; i++ {
		log.Append(Position{1, i}, i)
	}
	log.Compact(5)
	for want, misuse := range map[string]func(){
		"entry 3 is needed, but the log keeps entries from 5 on": func() { log.Range(2, 4, 100) },
		"entry 4 is needed":                         func() { log.Entry(4) },
		"entry 10 is needed, but the log ends at 9": func() { log.Range(6, 10, 100) },
		"entry 11 is needed":                        func() { log.Compact(12) },
		"0 points per node":                         func() { Ring([]string{"n1"}, 0) },
		"field epoch has no value":                  func() { Fields("role", "leader", "epoch") }, //nolint:staticcheck // the misuse under test
		"a Client needs Servers":                    func() { new(Client).Ask(nil, nil, time.Second) },
		"needs a Rand":                              func() { (&Retry{pause: time.Second}).Wait(nil, nil, 0) },
		"a Route needs servers":                     func() { NewRoute(nil, 0).Server() },
		"has not seen n1":                           func() { NewOracle().Server("n1") },
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("panic: %s", got)
				}
			}()
			misuse()
		})
	}
}
