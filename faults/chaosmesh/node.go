package chaosmesh

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

const (
	oldScheduler = "since Chaos Mesh 2.0 this is a document of kind: Schedule"
	oneCluster   = "remoteCluster is ignored: a run has one cluster"
)

// nodeFields adds the fields that all experiments on nodes have.
func (r *reader) nodeFields(x *experiment, s *scope, f fields) fields {
	f["duration"] = func(v *yaml.Node) { x.duration = r.duration(v) }
	f["containerNames"] = r.ignored("containerNames are ignored: a node has one container")
	f["remoteCluster"] = r.ignored(oneCluster)
	f["scheduler"] = r.unsupported("scheduler", oldScheduler)
	return s.addTo(f)
}

// restartTime is how long a killed node is down.
const restartTime = time.Second

// pod reads a PodChaos.
func (r *reader) pod(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	name := ""
	r.mapping(spec, "a PodChaos", r.nodeFields(x, &s, fields{
		"action": func(v *yaml.Node) { name = r.oneOf(v, "pod-kill", "pod-failure", "container-kill") },
		"gracePeriod": func(v *yaml.Node) {
			if v.Value != "0" {
				r.note(v, "gracePeriod is ignored: nodes are killed at once")
			}
		},
	}))
	switch name {
	case "":
		r.missing(spec, "action")
	case "pod-kill", "container-kill":
		x.lasts = restartTime
		r.note(spec, "%s: the node starts again after %v, with its disk", name, restartTime)
	}
	verb := "kill"
	if name == "pod-failure" {
		verb = "disable"
	}
	x.step = on(nodes(r.term(&s, spec)), action(verb))
	return x
}

// time reads a TimeChaos.
func (r *reader) time(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	var offset *faults.Amount
	wrong := false // clockIds lacks the wall clock
	r.mapping(spec, "a TimeChaos", r.nodeFields(x, &s, fields{
		"timeOffset": func(v *yaml.Node) {
			a := r.amount(v, faults.Shift, v.Value, `a shift such as "-10m"`)
			offset = &a
		},
		"clockIds": func(v *yaml.Node) {
			wrong = !slices.ContainsFunc(r.list(v), func(id *yaml.Node) bool { return id.Value == "CLOCK_REALTIME" })
		},
	}))
	if offset == nil {
		r.missing(spec, "timeOffset")
		return nil
	}
	target := nodes(r.term(&s, spec))
	if wrong {
		r.note(spec, "the experiment has no effect: only CLOCK_REALTIME can jump")
		return x
	}
	x.step = on(target, action("clock jump", *offset))
	return x
}

// stress reads a StressChaos.
func (r *reader) stress(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	var cpu, memory, command *yaml.Node
	r.mapping(spec, "a StressChaos", r.nodeFields(x, &s, fields{
		"stressors": func(v *yaml.Node) {
			r.mapping(v, "stressors", fields{
				"cpu":    func(v *yaml.Node) { cpu = v },
				"memory": func(v *yaml.Node) { memory = v },
			})
		},
		"stressngStressors": func(v *yaml.Node) { command = v },
	}))
	if cpu == nil && memory == nil && command == nil {
		r.incomplete(spec, "a StressChaos needs stressors such as {cpu: {workers: 1, load: 50}}")
	}
	target := nodes(r.term(&s, spec))
	if memory != nil && command == nil {
		r.note(memory, "memory is ignored: simulated nodes never run out of memory")
	}
	workers, load := 0, 100
	if command != nil {
		workers, load = r.stressCommand(command)
	} else if cpu != nil {
		r.mapping(cpu, "cpu", fields{
			"workers": func(v *yaml.Node) { workers = r.upTo(v, mostWorkers) },
			"load":    func(v *yaml.Node) { load = r.upTo(v, load) },
			"options": r.ignored("options of stress-ng are ignored: a worker only computes"),
		})
	}
	if workers == 0 || load == 0 {
		if memory == nil || cpu != nil {
			r.note(spec, "the experiment has no effect: no worker uses a processor")
		}
		return x
	}
	const enough = 1000
	if workers > enough {
		r.note(spec, "%d workers have the effect of %d", workers, enough)
		workers = enough
	}
	x.step = on(target, action("stress", faults.Amount{Unit: faults.Count, N: int64(workers)}, faults.Amount{Unit: faults.Percent, N: int64(load) * hundredPercent.N / 100}))
	return x
}

const mostWorkers = 8192 // of stress-ng

// upTo reads a number from 0 to a maximum.
func (r *reader) upTo(v *yaml.Node, most int) int {
	n, err := strconv.Atoi(v.Value)
	if v.Kind != yaml.ScalarNode || err != nil || n < 0 || n > most {
		r.fail(v, "%s, expected a number from 0 to %d", yamlfile.Describe(v), most)
		return 0
	}
	return n
}

// stressCommand reads the options of stress-ng that use a processor.
func (r *reader) stressCommand(v *yaml.Node) (workers, load int) {
	load = 100
	words := strings.Fields(strings.ReplaceAll(v.Value, "=", " "))
	for i, word := range words[:max(0, len(words)-1)] {
		value := yaml.Node{Kind: yaml.ScalarNode, Value: words[i+1], Line: v.Line, Column: v.Column}
		switch word {
		case "--cpu", "-c":
			workers = r.upTo(&value, mostWorkers)
		case "--cpu-load", "-l":
			load = r.upTo(&value, load)
		}
	}
	r.note(v, "stressngStressors: only --cpu and --cpu-load have a meaning here")
	return workers, load
}
