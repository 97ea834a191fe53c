// Package podspec describes the pods of a service, in the words of an application's file. The importer writes these
// settings, and the model of Kubernetes follows them.
package podspec

// Spec is what all pods of a service have in common.
type Spec struct {
	Labels []Label
}
