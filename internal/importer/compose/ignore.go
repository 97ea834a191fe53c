//go:build !js

package compose

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/compose-spec/compose-go/v2/types"
	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"
)

// ignored says which files of a build's context stay out of its image. A nil one excludes nothing.
type ignored struct {
	context  string
	patterns *patternmatcher.PatternMatcher
}

// readIgnored reads the file .dockerignore of a build. As in Docker, Dockerfile.dockerignore takes precedence.
func (r *Reader) readIgnored(b *types.BuildConfig) (*ignored, error) {
	for _, path := range []string{within(b.Context, b.Dockerfile) + ".dockerignore", within(b.Context, ".dockerignore")} {
		text, err := r.read(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		lines, err := ignorefile.ReadAll(bytes.NewReader(text))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		patterns, err := patternmatcher.New(lines)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		return &ignored{b.Context, patterns}, nil
	}
	return nil, nil
}

// has reports whether a file or a whole folder of this machine stays out. An exception such as !conf/a can bring back a part of a folder.
func (ig *ignored) has(path string, isFolder bool) (bool, error) {
	if ig == nil || isFolder && ig.patterns.Exclusions() {
		return false, nil
	}
	name, err := filepath.Rel(ig.context, path)
	if err != nil || name == "." {
		return false, err
	}
	return ig.patterns.MatchesOrParentMatches(name)
}
