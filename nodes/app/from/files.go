// Package from drafts an application from files that people already have: manifests of Kubernetes and Istio, Compose
// files, and configurations of nginx and Envoy.
//
// Such files say which services there are, but rarely who calls whom, and never how long the work takes. The
// package guesses these, and marks each guess with a comment.
package from

import "github.com/orrery-sim/orrery/internal/importer"

// Files returns a scenario file for the application that some files describe. A path can be a folder. The
// result is nil if no file is of a known kind.
func Files(paths ...string) ([]byte, error) { return importer.Files(paths...) }
