package logs

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Err returns the first error.
//
// Deprecated: Use [Writer.Close].
func (w *Writer) Err() error { return w.err }
