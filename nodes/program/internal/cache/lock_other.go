//go:build !unix || aix || solaris

package cache

import "os"

// Windows needs no lock: it refuses to move a folder in which a file is open, and so [discard] fails.

func lockShared(*os.File) {}

func lockAlone(string) (unlock func(), ok bool) { return func() {}, true }
