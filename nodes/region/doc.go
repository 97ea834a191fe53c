// Package region is a shop in two regions, one of which can be lost. Customers find it through DNS.
//
// The knob prepared says how the second region is prepared: cold, with backups; warm, with a copy that follows; or
// active, where both regions sell.
//
// # Promises
//
//	G1  No order is lost that both regions have stored.          kept
//	G2  Unless both are active, one region sells at a time.      one-region
//
// With sync=true, an order is acknowledged when both regions have stored it, so no acknowledged order is lost.
// With prepared=cold, each order then waits for the next backup.
//
// # Messages
//
// All are calls.
//
//	Resolve  customer to dns: which regions sell?
//	Buy      customer to region
//	Copy     region to region: new orders, or a backup
//	Renew    region to dns: may I sell for another while?
//	Promote  dns to region: sell from now on
//
// # How it works
//
// A region sells only with a lease of the node dns. If it is silent, dns waits until the lease has ended, and promotes
// the other region. Customers remember an answer of dns for the time ttl.
//
// Each promotion begins an epoch. A region that comes back compares epochs with the other one, and drops what only it
// has (as in Kafka, KIP-101). The command failback moves the sales to another region without a loss.
//
// With prepared=active, each region has a log of its own, and the other one copies it.
//
// # What it survives
//
//   - The loss of either region, with an outage and lost orders that depend on the preparation.
//   - Crashes, restarts and power losses, and partitions.
//
// # What it does not survive
//
//   - The loss of both regions, or of dns while a region is lost.
//   - Disks that lose synced data.
package region
