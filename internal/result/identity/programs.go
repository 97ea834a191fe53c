package identity

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"sync"
)

var loaded struct {
	sync.Mutex
	digests []string
}

// AddProgram returns the digest of a compiled program, which depends on its source and its toolchain.
func AddProgram(code []byte) string {
	sum := sha256.Sum256(code)
	return AddDigest(fmt.Sprintf("%x", sum[:8]))
}

// AddDigest is [AddProgram] for a program whose digest is known.
func AddDigest(digest string) string {
	loaded.Lock()
	defer loaded.Unlock()
	if i, found := slices.BinarySearch(loaded.digests, digest); !found {
		loaded.digests = slices.Insert(loaded.digests, i, digest)
	}
	return digest
}

// Programs returns the digests of all programs that this process has added. They identify a user's system that
// builds programs itself.
func Programs() string {
	loaded.Lock()
	defer loaded.Unlock()
	return strings.Join(loaded.digests, " ")
}
