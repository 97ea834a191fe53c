// Package version has the numbers of Orrery's releases.
package version

import (
	"regexp"
	"strings"
)

const (
	// Released is the number of the latest release.
	Released = "0.3"
	// Development is the version of a later build that is no release. Its commit can follow, after a plus sign.
	Development = "0.4-dev"
	// Unnamed is what releases up to 0.3 called a build whose commit they did not know.
	Unnamed = "devel"
)

// untagged are the releases that Go knows only by their commits.
var untagged = map[string]string{"89b856ea508f": "0.1", "35ea56257719": "0.2", "8471c957c97d": "0.3"}

var (
	pseudo = regexp.MustCompile(`^v.*[-.]\d{14}-([0-9a-f]{12})(\+dirty)?$`) // as Go names a commit without a tag
	tagged = regexp.MustCompile(`^v(\d+\.\d+)(?:\.0|(\.\d+))(\+dirty)?$`)
)

// Numbered returns the number of a release for a version of the Go module, such as 0.3 for v0.3.0. Files of releases
// up to 0.3 hold such versions. Any other text stays as it is.
func Numbered(module string) string {
	if m := pseudo.FindStringSubmatch(module); m != nil && untagged[m[1]] != "" {
		return untagged[m[1]] + m[2]
	}
	return tagged.ReplaceAllString(module, "$1$2$3")
}

// OfBuild returns the version of this code from the version of its Go module, which can be empty.
func OfBuild(module string) string {
	if module == "" || module == "(devel)" {
		return Development
	}
	if m := pseudo.FindStringSubmatch(module); m != nil { // even on the commit of a release, this code is newer
		return Development + "+" + m[1] + strings.Replace(m[2], "+", ".", 1)
	}
	return Numbered(module)
}

// Commit returns the commit of a release that has no tag. Any other text stays as it is.
func Commit(release string) string {
	for commit, number := range untagged { // order-free: at most one matches
		if number == release {
			return commit
		}
	}
	return release
}
