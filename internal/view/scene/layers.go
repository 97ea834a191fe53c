package scene

import (
	"cmp"
	"slices"
)

// arrange gives each service its layer and its row. It is the method of Sugiyama, Tagawa and Toda (1981) in its
// simplest form: break the cycles, take the longest paths, and sort each layer by the mean row of the callers.
func (s *Scene) arrange() {
	outgoing := map[string][]*Call{}
	for _, wanted := range []bool{false, true} { // a cycle is broken at a background call, if possible
		for i := range s.Calls {
			if c := &s.Calls[i]; c.Background == wanted {
				c.Back = reaches(outgoing, c.To, c.From, map[string]bool{})
				if !c.Back {
					outgoing[c.From] = append(outgoing[c.From], c)
				}
			}
		}
	}
	callers := map[string][]string{}
	for _, c := range s.Calls {
		if !c.Back {
			callers[c.To] = append(callers[c.To], c.From)
		}
	}
	layers, rows := map[string]int{Users: 0}, map[string]float64{}
	for _, service := range s.Services {
		if len(callers[service.Name]) == 0 && len(outgoing[service.Name]) > 0 { // it starts calls by itself, as a kubelet does
			layers[service.Name] = 0
		}
	}
	var layered [][]*Service
	for i := range s.Services {
		service := &s.Services[i]
		service.Layer = layerOf(service.Name, callers, layers)
		layer := at(&layered, service.Layer)
		*layer = append(*layer, service)
	}
	for depth, layer := range layered {
		for _, service := range layer {
			for _, caller := range callers[service.Name] {
				rows[service.Name] += rows[caller] / float64(len(callers[service.Name]))
			}
		}
		slices.SortStableFunc(layer, func(a, b *Service) int { return cmp.Compare(rows[a.Name], rows[b.Name]) })
		for row, service := range layer {
			service.Row, rows[service.Name] = row, float64(row)-float64(len(layer)-1)/2
			if depth == 0 { // below the clients
				service.Row, rows[service.Name] = row+1, float64(row+1)
			}
		}
	}
}

// reaches reports whether calls lead from one service to another.
func reaches(outgoing map[string][]*Call, from, to string, seen map[string]bool) bool {
	if from == to {
		return true
	}
	seen[from] = true
	return slices.ContainsFunc(outgoing[from], func(c *Call) bool { return !seen[c.To] && reaches(outgoing, c.To, to, seen) })
}

// layerOf returns the length of the longest chain of callers, which have no cycle.
func layerOf(service string, callers map[string][]string, known map[string]int) int {
	layer, found := known[service]
	if !found {
		layer = 1
		for _, caller := range callers[service] {
			layer = max(layer, layerOf(caller, callers, known)+1)
		}
		known[service] = layer
	}
	return layer
}
