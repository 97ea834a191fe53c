package checker

import (
	"bufio"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

// readJepsenLog reads operations from the log that Jepsen writes:
//
//	INFO  jepsen.util - 0	:invoke	:write	3
//	2021-03-04 12:00:00,123{GMT}	INFO	[jepsen worker 4] jepsen.util: 4	:ok	:read	nil
//
// It also reads history.txt, whose lines start with the process. All other lines are skipped. The
// log has no usable times, so the history is untimed.
func readJepsenLog(in *bufio.Reader, o ReadOptions, p *format.Problems) (History, error) {
	r := &jepsenReader{p: p, o: o}
	skipped, log, err := format.Log(in, p, r.event)
	r.h.Skipped = skipped
	h := r.finish()
	if err == nil && len(h.Ops) == 0 && (len(p.List) == 0 || !log) {
		p.List, p.Cuts = nil, 0
		p.Add(format.At(1, 1), "no operations, expected JSON lines, EDN, or a Jepsen log with lines such as "+
			"\"INFO  jepsen.util - 0 :invoke :write 3\"")
	}
	return h, err
}
