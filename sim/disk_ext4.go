package sim

import (
	"slices"
	"time"
)

// This file has the rules of [DiskConfig.Ext4]. Background work needs no events, because only a crash shows its result:
// the disk catches up before each change and each crash.

const (
	blockSize = 4096
	// commitInterval is the default of the mount option commit (Linux, Documentation/admin-guide/ext4.rst).
	commitInterval = 5 * time.Second
	// dirtyExpiry is the default of vm.dirty_expire_centisecs.
	dirtyExpiry = 30 * time.Second
)

func wholeBlocks(n int64) int64 { return (n + blockSize - 1) / blockSize * blockSize }

// catchUp commits the journal and writes back a file, if their time has come. in can be nil.
func (d *Disk) catchUp(in *inode) {
	if !d.config.Ext4 || d.total.SyncLies {
		return
	}
	now := d.node.w.Now()
	if d.lastChange > d.committed && now-d.uncommittedSince >= commitInterval {
		d.commit(d.lastChange)
	}
	if in != nil && len(in.changes) > in.failedCount && now-in.dirtySince >= dirtyExpiry {
		d.flush(in)
	}
}

// nextChange returns the number of a new change. in is the file whose content changes, or nil.
func (d *Disk) nextChange(in *inode) uint64 {
	if d.config.Ext4 {
		d.catchUp(in)
		if d.lastChange == d.committed {
			d.uncommittedSince = d.node.w.Now()
		}
		if in != nil && len(in.changes) == in.failedCount {
			in.dirtySince = d.node.w.Now()
		}
	}
	d.lastChange++
	return d.lastChange
}

// flush makes the content of a file durable. Its truncations need the journal.
func (d *Disk) flush(in *inode) {
	for _, c := range slices.Backward(in.changes) {
		if c.truncates {
			d.commit(c.number)
			break
		}
	}
	in.persist(d.lastChange)
}

// needsJournal reports whether a sync of the file commits the journal. ext4 waits only for the transaction that has last
// changed the file. fdatasync ignores its times and its names (Linux, fs/ext4/fsync.c).
func (d *Disk) needsJournal(in *inode, dataOnly bool) bool {
	if !d.config.Ext4 || in == nil {
		return true
	}
	if in.created > d.committed || !dataOnly && in.changed > d.committed {
		return true
	}
	return slices.ContainsFunc(in.changes, func(c change) bool { return c.allocates || c.truncates && c.number > d.committed })
}

// journaledLength returns the length that the journal has for a file that grew from base bytes. An append to the last block
// needs no new block, so ext4 records the length at once and writes the data later (Linux, fs/ext4/inode.c,
// ext4_da_should_update_i_disksize). changes are the writes since the file had this length.
func journaledLength(changes []change, base int64, upto uint64) int64 {
	length := base
	for i := range changes {
		if c := &changes[i]; c.number <= upto && c.off < wholeBlocks(base) {
			length = max(length, min(c.end(), wholeBlocks(base)))
		}
	}
	return length
}
