package edge

import (
	"fmt"
	"strconv"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows each site with its valve and its buffer, and what the cloud knows of them.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	const long = 60 // readings that fill the bar of a larger buffer
	c := of(sc)
	var sites picture.Groups
	stored, lost := 0, 0
	for _, name := range c.names {
		v, buffer := c.open[name], picture.Member{Name: "buffer"}
		valve := picture.Member{Name: "valve", Followed: name == follows.Name}
		if v.by != "" && v.by != name {
			valve.Idle, valve.Note = true, "obeys "+v.by
		} else if v.Open != "" {
			valve.Note = "at " + v.Open
		}
		if s := c.sites[name]; s != nil && len(s.buffer) > 1 { // one reading always waits for the next report
			buffer.Note, buffer.Backlog = strconv.Itoa(len(s.buffer)), float64(len(s.buffer))/float64(min(c.Buffer, long))
		}
		sites = append(sites, picture.Group{Node: name, Members: []picture.Member{valve, buffer}})
		if t := c.twins[name]; t != nil {
			stored, lost = stored+len(t.readings), lost+t.missing
		}
	}
	readings := picture.Member{Name: "readings", Note: strconv.Itoa(stored)}
	if lost > 0 {
		readings.Note = fmt.Sprint(stored, " stored, ", lost, " lost")
	}
	cloud := picture.Group{Node: c.cloud, Members: []picture.Member{readings}}
	return []picture.Shape{picture.Groups{cloud, {Name: "sites", Groups: sites}}}
}
