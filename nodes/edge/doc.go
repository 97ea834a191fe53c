// Package edge is a set of sites, such as pumping stations, that go on working while they are cut off from their cloud.
// Afterwards, both sides reconcile.
//
// Each site controls a valve and measures the flow. Operators set the valve at the site or in the cloud.
//
// # Promises
//
//	E1  The cloud gets each reading once, with the time when      readings
//	    it was measured, or knows that it was dropped.
//	E2  A valve obeys one controller at a time.                   one-controller
//	E3  Both sides end up with the newest setting.                agree
//
// # Messages
//
// All are calls.
//
//	Set     operator to site or cloud: change the valve
//	Report  site to cloud: new readings, and the setting. The Orders are the answer
//	Turn    controller to valve. The answer is the flow
//
// # How it works
//
// A site needs nobody to control its valve. It writes its readings to a buffer on its disk, and deletes them when the cloud
// has stored them. If the buffer is full, the oldest reading is dropped. The readings have numbers, so the cloud sees the gap.
//
// Each change of a setting gets the next number (Lamport, "Time, Clocks, and the Ordering of Events", 1978). The higher one
// wins, and the site if both are equal. So it does not matter whose clock is right.
//
// The cloud cannot know whether a silent site still works. After the time takeover, it controls the valve itself. The
// default is about how long Kubernetes waits until it replaces the pods of a lost machine. The new controller has a
// higher epoch, and the valve refuses lower ones. When the site is back, it gets the valve back.
//
// # What it survives
//
//   - Any time without a connection, as long as the buffer has room.
//   - Crashes and power losses of sites and of the cloud.
//   - Messages that are lost or delayed, and wrong clocks. The readings have the time of the site's clock.
//
// # What it does not survive
//
//   - Disks that lose synced data.
package edge
