// Package alerts evaluates Prometheus rule files in the virtual time of a run, with Prometheus' own
// query engine. It tells when each alert fired, how long after the fault, and which alerts were false.
// The series are those of a simulated scrape, and have a calm past before the run.
//
// Only the engine is imported. Prometheus' package rules links 99 modules, clouds and Kubernetes
// among them, because it also sends alerts. So the states of an alert are implemented here, and a test
// compares them with promtool.
package alerts
