// Package release has the tests of the two promises in CONTRIBUTING.md, and no other code.
//
//   - TestSurface: a program written against a release keeps working. The folder testdata/surface lists the names,
//     commands, flags, scenarios and JSON keys of each release.
//   - TestStored: a file written by a release still opens. The folder testdata/stored has such files.
//   - TestUser installs Orrery, and uses it from other modules.
//
// The files of a release never change.
package release
