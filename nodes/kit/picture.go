package kit

import (
	"fmt"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// Picture returns the copies of the replicated log, as the servers have them now or had them when they crashed. It marks the
// write that a story follows.
func (c *Cluster) Picture(follows scenarios.Subject) picture.Log {
	var log picture.Log
	followed := map[Position]bool{}
	for _, name := range c.Servers() {
		seen := c.Oracle.servers[name]
		if seen == nil || seen.Server == nil {
			continue
		}
		v := seen.View()
		own := picture.Copy{
			Node: name, Note: fmt.Sprint(c.Oracle.Epoch, " ", v.Epoch), Leads: v.Leads && seen.runs(), Last: v.Log.Length, Committed: v.Committed,
		}
		for _, first := range v.Log.Firsts {
			own.Terms = append(own.Terms, picture.Term{Number: first.Epoch, First: first.Index})
		}
		const recent = 100 // entries
		for i := own.Last; follows.Name != "" && own.Followed == 0 && i >= max(v.First, 1) && i+recent > own.Last; i-- {
			at := v.Log.At(i)
			if _, known := followed[at]; !known {
				op := entry{content: seen.Content(i)}.command().Op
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
