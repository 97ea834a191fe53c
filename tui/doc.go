// Package tui is the player: it shows a run in the terminal, tells what happened in it, and lets people change it.
//
// [Model] is a Bubble Tea program. It holds one or two runs (package play), each with its record (package tape),
// and shows one of the screens: story, compare, debug, services or the tray of messages (see package screen).
// Menus and questions are dialogs over
// the screen. Update never waits: runs go on in the background, and frames follow them.
package tui
