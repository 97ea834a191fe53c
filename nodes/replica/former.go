package replica

import "github.com/orrery-sim/orrery/nodes/kit"

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Answer is the former name of [kit.Answer].
//
// Deprecated: Use [kit.Answer].
type Answer = kit.Answer

// Entry is the former name of [kit.Entry].
//
// Deprecated: Use [kit.Entry].
type Entry = kit.Entry

// Position is the former name of [kit.Position].
//
// Deprecated: Use [kit.Position].
type Position = kit.Position

// Status is the former name of [kit.Status].
//
// Deprecated: Use [kit.Status].
type Status = kit.Status

// The statuses of an answer.
//
// Deprecated: Use the constants of package kit, such as [kit.Done].
const (
	Done       = kit.Done
	NotPrimary = kit.Redirect
	Unsure     = kit.Unsure
)
