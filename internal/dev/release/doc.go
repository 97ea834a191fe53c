// Package release has the tests of the two promises in CONTRIBUTING.md, and no other code.
//
//   - TestSurface: a program written against a release keeps working. The folder testdata/surface lists what each release
//     has added: names, commands, flags, scenarios, fields of scenario files, JSON keys, labs and protocols.
//   - TestStored: a file written by a release still opens. The folder testdata/stored has such files.
//   - TestUser installs Orrery, and uses it from other modules.
//
// The files of a release never change.
package release
