package kit

import (
	"fmt"
	"math"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// Picture returns the copies of the replicated log, as the servers have them now or had them when they crashed. It marks the
// write that a story follows.
func (c *Cluster) Picture(follows scenarios.Subject) picture.Log {
	var log picture.Log
	var views []View
	var servers []*observed
	for _, name := range c.Servers() {
		if seen := c.Oracle.servers[name]; seen != nil && seen.Server != nil {
			views, servers = append(views, seen.View()), append(servers, seen)
		}
	}
	const recent = 100 // entries before the place from which the copies differ
	oldest := uint64(math.MaxUint64)
	for i := range views {
		oldest = min(oldest, views[0].Log.Common(&views[i].Log))
	}
	oldest -= min(oldest, recent)
	followed := map[Position]bool{}
	for k, v := range views {
		own := picture.Copy{
			Node: servers[k].node.Name(), Note: fmt.Sprint(c.Oracle.Epoch, " ", v.Epoch), Leads: v.Leads && servers[k].runs(),
			Last: v.Log.Length, Committed: v.Committed,
		}
		for _, first := range v.Log.Firsts {
			own.Terms = append(own.Terms, picture.Term{Number: first.Epoch, First: first.Index})
		}
		for i := own.Last; follows.Name != "" && own.Followed == 0 && i > oldest; i-- {
			at := v.Log.At(i)
			if _, known := followed[at]; !known {
				e := c.Oracle.entries[at] // the server may have compacted it
				if i >= v.First {
					e.content = servers[k].Content(i)
				}
				op := e.command().Op
				followed[at] = op.Key == follows.Name && !op.Input.IsNil() && (follows.Value == "" || op.Input.String() == follows.Value)
			}
			if followed[at] {
				own.Followed = i
			}
		}
		log.Copies = append(log.Copies, own)
	}
	return log
}
