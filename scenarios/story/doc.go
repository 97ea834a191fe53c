// Package story tells why a run failed, in a few true sentences that each belong to a moment of the
// run:
//
//	5.00s  n4, the leader, is cut off from the other servers.
//	6.25s  n3 becomes leader of term 3.
//	6.32s  c2 writes k1=9001, and n3 confirms it.
//	6.36s  c1 reads k1 from n4 and gets 5001: a stale read.
//	6.36s  n4 still believes it is the leader.
//
// It reads the record of the run and the evidence of the check that failed, so it works for every
// system. It reads the values that checks and breaches mention, and never their words.
//
// Of a run that passed, it tells the longest outage, or the phase with the most failures or the longest waits,
// and the point that its system has named, see [scenarios.Cluster.Point].
package story
