// Package inventory is the small description of a system that monitoring needs: its pods, workloads and machines, the
// calls that a service mesh would see, and the pages of metrics that programs serve. Systems fill it in and telemetry
// reads it, so neither imports the other.
//
// The state of a scenarios.Cluster implements the interfaces that apply to it. Using them never changes a run.
package inventory

import "time"

// Orchestrated is a system that may run on Kubernetes.
type Orchestrated interface {
	// Inventory returns what the control plane knows now, or nil without Kubernetes.
	Inventory() *Cluster
}

// Cluster is the state of Kubernetes at one moment.
type Cluster struct {
	ControlPlane string // its node
	Machines     []Machine
	Workloads    []Workload
	Pods         []Pod // without those that are deleted and have stopped
}

// Machine runs pods. It is named after its kubelet's node.
type Machine struct {
	Name    string
	Lost    bool
	Drained bool
}

// Workload is a Deployment or a StatefulSet.
type Workload struct {
	Name      string
	Namespace string // "" if it names none
	Stateful  bool
	Replicas  int // that it should have

	Wanted  int // the version that somebody has asked for
	Updated int // the version that the controller rolls out
	Current int // of a StatefulSet: the version before that

	LeastAvailable int  // pods that a Deployment needs to count as available
	Stuck          bool // a rollout has made no progress within its deadline

	Request     int   // CPU time of a pod, in thousandths of a core
	CPULimit    int   // in the same unit, or 0
	MemoryLimit int64 // in bytes, or 0

	Least, Most          int // limits of the autoscaler; Most is 0 without one
	ScaledFrom, ScaledTo int // the replicas before and after its last look

	Budgeted bool
	Healthy  int // pods that its disruption budget demands
}

// Pod is a pod with one container. Once it has started, its name is that of a node.
type Pod struct {
	Name     string
	Workload string
	Machine  string // "" while it waits for one
	Version  int
	Phase    Phase
	Ready    bool
	Leaving  bool // it is being deleted
	Restarts int
	LastEnd  End // "" if its container has never ended
}

// End is the reason that Kubernetes gives for the end of a container.
type End string

// The reasons.
const (
	Error     End = "Error"
	OOMKilled End = "OOMKilled"
)

// Phase says what the container of a pod does.
type Phase uint8

// The phases of a container.
const (
	Creating   Phase = iota // it has never run
	Running                 // also while it hangs
	Ended                   // it restarts at once
	BackingOff              // it has ended again, and waits for its restart
)

// Meshed is a system whose services call each other through proxies.
type Meshed interface {
	// WatchCalls adds a function that receives each call when it ends.
	WatchCalls(see func(Call))
}

// Call is a request as a proxy of a service mesh reports it.
type Call struct {
	From, To string // nodes; To is "" if the report is the caller's, which covers all tries
	Service  string // that was called
	Status   int    // of HTTP; 0 if the caller gave up
	Flag     string // Envoy's reason for an answer of its own, such as UT, or "-"
	Took     time.Duration
}

// Instrumented is a system whose programs may serve metrics of their own.
type Instrumented interface {
	// WatchPages adds a function that receives each scrape when it ends. It returns the time between two scrapes of
	// a node, or 0 if the system is not scraped.
	WatchPages(see func(Page)) time.Duration
}

// Monitor is the name of the node that scrapes programs. It is no target itself.
const Monitor = "scraper"

// Page is the result of one scrape.
type Page struct {
	Node string
	At   time.Duration // when the scrape began, a multiple of the interval
	Boot int           // the incarnation of the node
	Text string        // in Prometheus' text format, with the secrets that the program has put into it
	Err  error
}
