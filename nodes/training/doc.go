// Package training is a cluster that trains a model together. Each worker computes a part of every step.
//
// # Promises
//
//	T1  Each checkpoint equals that of a training without failures.    exact
//	    It never replaces a newer one.
//
// # Messages
//
// All are calls.
//
//	Join     worker to controller: I am ready. The answer, Start, has the last checkpoint
//	Chunk    worker to the next worker: a part of the gradient
//	Save     first worker to controller: a checkpoint
//	Predict  client to controller: what does the last checkpoint say about this input?
//
// # How it works
//
// Data parallel. All workers have the whole model, and compute the gradient for different examples. An all-reduce adds up
// these gradients, and all workers do the same step. So each step waits for the slowest worker.
//
// Checkpoints. A checkpoint has the weights of the model, the state of the optimizer, and the position in the data. If a worker
// dies, the others notice that its part is missing. All start again from the last checkpoint when it is back.
//
// The best interval between two checkpoints is about the square root of 2 x (time of a checkpoint) x (time between
// failures). See Young, "A First Order Approximation to the Optimum Checkpoint Interval", CACM 1974, and Daly, "A Higher
// Order Estimate of the Optimum Checkpoint Interval for Restart Dumps", FGCS 2006.
//
// # What it survives
//
//   - Crashes, restarts and power losses, even of all nodes at once.
//   - Messages that are lost or delayed, and partitions.
//
// # What it does not survive
//
//   - A worker that stays away. There is no spare one.
//   - Steps that take longer than patience. The workers then start again for ever.
package training
