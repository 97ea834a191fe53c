package inputs

import (
	"flag"
	"os"
	"path/filepath"
	"sync"
)

// isCachedTest reports whether go test may repeat the result of this process, as "ok (cached)".
func isCachedTest() bool {
	log := flag.Lookup("test.testlogfile")
	return log != nil && log.Value.String() != ""
}

// testFolder is the folder in which a test starts, which is inside its module.
var testFolder = absolute(".")

var resolvedTestFolder = sync.OnceValue(func() string { return Resolved(testFolder) })

// tellTest looks at a file or folder, which go test notes. It notes only paths that begin inside the test's module. So the
// path begins in the folder of the test, and keeps its steps "..".
func tellTest(path string) {
	if !isCachedTest() {
		return
	}
	path = absolute(path)
	if way, err := filepath.Rel(resolvedTestFolder(), path); err == nil { // else it is on another drive
		path = testFolder + string(filepath.Separator) + way
	}
	info, err := os.Stat(path)                                   // go test also notes that a file is missing
	if err != nil || !info.IsDir() && !info.Mode().IsRegular() { // to open a pipe would block
		return
	}
	if f, err := os.Open(path); err == nil {
		_ = f.Close() // nothing was read or written
	}
}
