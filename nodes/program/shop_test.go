package program

import (
	"flag"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

var shopSeeds = flag.Uint64("shop", 0, "TestFixedShopRepeats runs this number of seeds twice, in about one CPU-second each")

// The four scenarios of the shop take turns. The second run of a seed gets the data folder of the first, and other settings of Go.
func TestFixedShopRepeats(t *testing.T) {
	if *shopSeeds == 0 {
		t.Skip("it needs the flag -shop")
	}
	needsServers(t)
	var all []*scenarios.Scenario
	for _, name := range []string{"stock", "price", "invoice", "order"} {
		s, err := scenarios.Catalog{System}.Load(shopFolder + name + ".yaml")
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	for seed := uint64(1); seed <= *shopSeeds; seed++ {
		s, o := all[seed%uint64(len(all))], scenarios.Options{Seed: seed, Knobs: scenarios.Values{"orders.FIXED": "yes"}}
		first := runOnce(t, s, o)
		restore := record.Disturb()
		second := runOnce(t, s, o)
		restore()
		t.Logf("%s, seed %d: %s, hash %s", s.Name, seed, first.Status, first.Hash)
		if first.Outcome() != sim.OK || first.NotTested || first.Hash != second.Hash {
			t.Errorf("%s is %s, with the hashes %s and %s: %s", first.Command, first.Status, first.Hash, second.Hash, first.Reason)
		}
	}
}
