// Package podspec describes the pods of a service, in the words of an application's file. The importer writes these
// settings, and the model of Kubernetes follows them.
package podspec

import "time"

// Spec is what all pods of a service have in common. The zero value is a pod with the settings of its cluster.
type Spec struct {
	Labels []Label

	Readiness, Liveness, Startup Probe
	WarmUp                       time.Duration // from the start of a container until its program listens
	MinReady                     time.Duration // until a rollout counts a ready pod as available
	Termination                  *Termination  // nil: no hook, and DefaultGrace

	CPULimit    CPU
	Memory      Memory
	MemoryLimit Bytes

	ScaleUp, ScaleDown Scaling
}

// DefaultGrace is the default of terminationGracePeriodSeconds.
const DefaultGrace = 30 * time.Second

// Termination says how a container is stopped.
type Termination struct {
	PreStop time.Duration // the hook sleeps
	Grace   time.Duration // for the hook and the program together
}

// Times returns the time until SIGTERM, and the time from then until SIGKILL. The hook ends with the grace period, and
// the program gets at least 2 s (killContainer in pkg/kubelet/kuberuntime/kuberuntime_container.go).
func (t *Termination) Times() (hook, grace time.Duration) {
	const minimumGrace = 2 * time.Second
	if t == nil {
		return 0, DefaultGrace
	}
	hook = min(t.PreStop, t.Grace)
	return hook, max(t.Grace-hook, minimumGrace)
}
