package scenarios

import "context"

// Execute runs a scenario to its end, and returns the report. Use [NewRun] instead to step through the run.
//
// The context interrupts the run and its checks. The error is then that of the context, and the report covers the events so far.
// With any other error, the report is nil.
func Execute(ctx context.Context, s *Scenario, o Options) (*Report, error) {
	if o.Context == nil {
		o.Context = ctx
	}
	run, err := NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	report := run.Execute(func() bool { return ctx.Err() != nil })
	return report, ctx.Err()
}
