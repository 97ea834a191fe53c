package wasm

import (
	"bytes"
	"slices"
)

// A program can map a file twice, as SQLite does with the index of its log for each connection. On Linux, both mappings are the
// same memory. Here they become equal at each system call, such as the lock that guards them.

// isAlias reports whether two mappings show the same bytes of a file.
func (m *mapping) isAlias(other *mapping) bool {
	return m != other && other.f != nil && m.shows(other.f) &&
		m.offset < other.offset+int64(other.size) && other.offset < m.offset+int64(m.size)
}

// joinAliases copies what the program has written to a mapping into its aliases.
func (g *guest) joinAliases() {
	changed := false
	for _, m := range g.mappings {
		if m.shared != nil && slices.ContainsFunc(g.mappings, m.isAlias) && g.copyToAliases(m) {
			changed = true
		}
	}
	if changed { // so that the copies do not count as changes next time
		g.releaseMapped()
	}
}

// copyToAliases reports whether the mapping has changed. It copies single bytes, because the aliases can have changes in the same page.
func (g *guest) copyToAliases(m *mapping) (changed bool) {
	now := g.at(m.address, m.inFile())
	for start := 0; start < len(now); start += pageSize {
		end := min(start+pageSize, len(now))
		if bytes.Equal(now[start:end], m.shared[start:end]) {
			continue
		}
		changed = true
		for _, other := range g.mappings {
			if !m.isAlias(other) {
				continue
			}
			to := g.at(other.address, other.size)
			for i := start; i < end; i++ {
				if at := m.offset + int64(i) - other.offset; now[i] != m.shared[i] && at >= 0 && at < int64(len(to)) {
					to[at] = now[i]
				}
			}
		}
	}
	return changed
}
