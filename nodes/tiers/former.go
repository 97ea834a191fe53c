// Package tiers keeps the system tiers of an earlier release, which now runs as an application.
//
// Deprecated: Describe the application in a scenario file, see package app.
package tiers

import "github.com/orrery-sim/orrery/nodes/app"

// System runs the scenarios that have the field "system: tiers".
var System, _ = app.System.Replaces.System("tiers")
