// Package sweep runs the seeds of a sweep for the command line: in worker processes, with a journal for --resume,
// or together with other machines.
package sweep
