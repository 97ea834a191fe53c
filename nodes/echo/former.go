package echo

// Source has the files of this package.
//
// Deprecated: Use System.Scenarios, which has the same files.
var Source = files
