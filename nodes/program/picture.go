package program

import (
	"regexp"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows one request as it passes through the programs. Players add the statements of PostgreSQL and Redis.
func shapes(*scenarios.Cluster, scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Network{}, picture.Lanes{Request: segmentWords, Reply: func(_, _ any) string { return "" }}}
}

var httpBeginning = regexp.MustCompile(`^(?:([A-Z]+ [!-~]+) HTTP/1\.[01]|HTTP/1\.[01] ([0-9]{3}[ -~]*))\r\n`)

// segmentWords returns the first line of an HTTP request or answer. Other bytes stay hidden.
func segmentWords(body any) (text, transaction string) {
	switch body := body.(type) {
	case []byte:
		if m := httpBeginning.FindSubmatch(body); m != nil {
			return string(m[1]) + string(m[2]), ""
		}
	case interface{ TraceName() string }: // a message of Maelstrom
		return body.TraceName(), ""
	case error:
		return "connection reset", ""
	}
	return "", ""
}
