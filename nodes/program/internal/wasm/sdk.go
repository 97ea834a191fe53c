package wasm

import "slices"

// Some versions of the Antithesis SDK compile all assertions out unless a build tag switches them on. A module gets such a version
// without asking, if one of its libraries has it. A false assertion would then pass.
const (
	sdkAssert   = "github.com/antithesishq/antithesis-sdk-go/assert"
	sdkInternal = "github.com/antithesishq/antithesis-sdk-go/internal" // writes the assertions
	sdkOnTag    = "enable_antithesis_sdk"
	sdkOffTag   = "no_antithesis_sdk"
)

// packagesWithAssertions is [linuxBuild.packages], but switches the user's own assertions on. Those of third parties were not
// written for this test, so they stay as they are. It notes any that are off.
func (b *linuxBuild) packagesWithAssertions() ([]*listed, error) {
	all, err := b.packages()
	if err != nil || !hasSilentAssertions(all) {
		return all, err
	}
	asserts := func(p *listed) bool { return p.Module.own() && slices.Contains(p.Imports, sdkAssert) }
	switch {
	case slices.Contains(b.tags, sdkOffTag):
		b.result.Notes = []string{"has assertions that are compiled out, by the build tag " + sdkOffTag}
	case slices.Contains(b.tags, sdkOnTag):
		b.result.Notes = []string{"has assertions that are compiled out, despite the build tag " + sdkOnTag}
	case b.isOwn && slices.ContainsFunc(all, asserts):
		b.tags = append(slices.Clip(b.tags), sdkOnTag)
		return b.packagesWithAssertions()
	default:
		b.result.Notes = []string{"has assertions of a third party that are compiled out: build-tags: [" + sdkOnTag + "] switches them on"}
	}
	return all, nil
}

func hasSilentAssertions(all []*listed) bool {
	return slices.ContainsFunc(all, func(p *listed) bool { return p.ImportPath == sdkAssert && !slices.Contains(p.Imports, sdkInternal) })
}
