// Package kube runs the pods of an application as Kubernetes does.
//
// The control plane compares what is with what should be, again and again. It creates and deletes pods, and
// gives each to a machine. The kubelet of a machine starts its pods, restarts those that crash, and reports
// which are ready. Only ready pods are endpoints, to which callers send requests. All of them learn of a change
// a little later.
//
// The numbers are the defaults of Kubernetes 1.32:
//
//	a container that crashes restarts at once, then after 10s, 20s, 40s, ... 5m
//	readiness is probed every 10s, unless a deployment has probes of its own
//	a deleted pod has 30s to stop
//	the autoscaler looks at the usage every 15s, and waits 5m before it removes pods
//	a silent machine counts as lost after 50s, and its pods are replaced 5m later, unless most machines are lost
//
// A machine that is drained gives away its pods, as far as disruption budgets allow.
//
// The pods of a StatefulSet keep their names and disks. One that ran on a lost machine is replaced only when that machine has
// reported that it has stopped. So there are never two with the same name.
//
// Pods can have limits of CPU time and memory. Machines have none, so a pod never waits for room.
package kube
