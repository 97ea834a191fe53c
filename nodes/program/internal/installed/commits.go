package installed

import (
	"bytes"
	"regexp"

	"github.com/orrery-sim/orrery/internal/base/statement"
)

// A [Session] can look at the data between two turns. A commit waits for the disk, which ends the turn of its process, and
// becomes visible in the next one. So a turn shows at most one commit, also of a procedure or of a message with several.

// inTransaction ends an answer of PostgreSQL while a transaction is open.
const inTransaction = "Z\x00\x00\x00\x05T"

// These are parts of an answer that has ended a transaction, even if it has begun the next.
const (
	committed = "C\x00\x00\x00\x0bCOMMIT\x00"
	idle      = "Z\x00\x00\x00\x05I"
)

// procedure matches the statements that can commit in their middle, also after a comment.
var procedure = regexp.MustCompile(`(?i)(?:^|[;/]|^--.*\s)\s*(?:call|do)\b`)

// earlyCommit matches a message that goes on after a commit.
var earlyCommit = regexp.MustCompile(`(?i)(?:^|;)\s*(?:commit|end)\b[^;]*;\s*\S`)

// hasSeveralCommits reports whether an answer shows more than one commit. The last one of a message needs no COMMIT.
func hasSeveralCommits(answer []byte) bool {
	commits := bytes.Count(answer, []byte(committed))
	if bytes.HasSuffix(answer, []byte(idle)) && !bytes.HasSuffix(answer, []byte(committed+idle)) {
		commits++
	}
	return commits > 1
}

// noteAnswer notes that a client has got an answer.
func (b *bridge) noteAnswer(l *link, data []byte, done []statement.Statement) {
	l.silent = 0
	if l.decoder.Running() != "" { // such as after a notice: the next turn can already show a commit
		l.silent = 1
	}
	b.unfinished = l.unfinished()
	if !bytes.HasSuffix(data, []byte(inTransaction)) || bytes.Contains(data, []byte(committed)) || bytes.Contains(data, []byte(idle)) {
		b.changes++
	}
	if b.skipsSyncs() != "" && (len(done) > 1 || hasSeveralCommits(data) || len(done) == 1 && procedure.MatchString(done[0].Text)) {
		b.batches++
	}
}

// noteSilence notes a turn for a client without an answer. The first such turn of a statement ends before its commit.
func (b *bridge) noteSilence(l *link) {
	running := l.decoder.Running()
	if running == "" {
		return
	}
	l.silent++
	skips := b.skipsSyncs() != ""
	if l.silent > 1 || skips {
		b.changes++
		b.unfinished = l.unfinished()
	}
	if skips && (procedure.MatchString(running) || earlyCommit.MatchString(running)) {
		b.batches++
	}
}

func (l *link) unfinished() statement.Unfinished {
	return statement.Unfinished{Client: l.conn.Peer(), Text: l.decoder.Running()}
}

// Unfinished returns the statement that has made the last commit, if it still runs. The log has it only after its end.
func (s *Session) Unfinished() statement.Unfinished { return s.bridge.unfinished }

// AwaitChange blocks until a client may have committed since the last call. It returns before the next turn, so the caller
// sees the state that the commit has left. If one turn may have had several commits, it returns the setting that allows that.
func (s *Session) AwaitChange() (skipsSyncs string) {
	b := s.bridge
	for s.changes == b.changes {
		b.advanced.Wait(s.p)
	}
	if s.batches != b.batches {
		skipsSyncs = b.skipsSyncs()
	}
	s.changes, s.batches = b.changes, b.batches
	return skipsSyncs
}

// Statements returns the name under which [sim.World.Chances] counts the answers to the statements of programs.
func (in *Instance) Statements() string { return "requests to " + in.Node.Name() }

// ping matches what pools and health checks send to test a connection.
var ping = regexp.MustCompile(`(?i)^(?:|;|-- ping|ping|select 1;?)$`)

func usesData(s statement.Statement) bool { return !ping.MatchString(s.Text) }
