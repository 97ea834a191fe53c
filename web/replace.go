//go:build !js

package web

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
)

// The files of a site, in all releases. A page with a single run has "alone">true.
var (
	sitePage   = regexp.MustCompile(`(?s)\A<!doctype html>.*<title>Orrery: .*id="alone">\s*false\s*</script>`)
	siteEngine = regexp.MustCompile(`\AorreryEngine\(`)
	siteRun    = regexp.MustCompile(`\AorreryRun\(`)
)

// checkReplaced returns an error if a site with this number of lessons would replace a file of somebody else.
func checkReplaced(dir string, lessons int) error {
	err := errors.Join(checkOwn(dir, "index.html", sitePage), checkOwn(dir, "engine.js", siteEngine))
	for i := range lessons {
		err = errors.Join(err, checkOwn(dir, fmt.Sprintf("run%d.js", i), siteRun))
	}
	if err != nil {
		return fmt.Errorf("%w\nhint: choose another folder", err)
	}
	return nil
}

func checkOwn(dir, name string, own *regexp.Regexp) error {
	path := filepath.Join(dir, name)
	info, err := os.Lstat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if info.Mode().IsRegular() {
		if text, err := os.ReadFile(path); err != nil || own.Match(text) {
			return err
		}
	}
	return fmt.Errorf("%s exists already, and is not part of an Orrery site", path)
}
