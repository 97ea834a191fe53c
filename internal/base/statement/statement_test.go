package statement

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"
)

// msg returns a message of PostgreSQL.
func msg(kind byte, parts ...string) string {
	body := strings.Join(parts, "")
	return string(kind) + i32(4+len(body)) + body
}

func i16(n int) string         { return string(binary.BigEndian.AppendUint16(nil, uint16(n))) }
func i32(n int) string         { return string(binary.BigEndian.AppendUint32(nil, uint32(n))) }
func sized(text string) string { return i32(len(text)) + text }
func column(kind int) string   { return "c\x00" + i32(0) + i16(0) + i32(kind) + i16(0) + i32(0) + i16(0) }

var (
	ready   = msg('Z', "I")
	execute = msg('E', "\x00", i32(0))

	// The first messages are those of a client that asks for TLS, and then prepares a statement as pgx does.
	sqlRequests = i32(8) + i32(80877103) + i32(9) + i32(3<<16) + "\x00" +
		msg('P', "s\x00", "-- name: Get :one\nSELECT n,\n\tprice FROM t WHERE key = $1 AND n > $2 AND '$1' > ''\x00", i16(0)) +
		msg('D', "Ss\x00") + msg('S') +
		msg('B', "\x00s\x00", i16(2), i16(0), i16(1), i16(2), sized("it's"), sized(i32(-7)), i16(1), i16(1)) + execute + msg('S') +
		msg('P', "\x00UPDATE t SET n = $1\x00", i16(0)) + msg('B', "\x00\x00", i16(0), i16(1), i32(-1), i16(0)) + execute + execute + msg('S') +
		msg('Q', "begin; DELETE FROM t\x00") + msg('Q', "commit\x00") + msg('Q', "commit\x00") + msg('Q', "SELECT pg_sleep(9)\x00")
	sqlAnswers = "N" + msg('R', i32(0)) + ready +
		msg('1') + msg('t', i16(2), i32(typeText), i32(typeInt4)) + msg('T', i16(2), column(typeInt8), column(typeNumeric)) + ready +
		msg('2') + msg('D', i16(2), sized(i32(0)+i32(4)), sized(i16(2)+i16(0)+i16(0x4000)+i16(2)+i16(12)+i16(500))) +
		msg('C', "SELECT 1\x00") + ready +
		msg('1') + msg('2') + msg('E', "SERROR\x00Mdeadlock detected\x00\x00") + ready +
		msg('C', "BEGIN\x00") + msg('C', "DELETE 3\x00") + ready + msg('C', "COMMIT\x00") + ready + msg('C', "ROLLBACK\x00") + ready

	redisRequests = "*3\r\n$3\r\nset\r\n$1\r\nk\r\n$4\r\na\r\nb\r\nget none\r\nHGETALL h\r\nDECR n\r\nsubscribe c\r\nBLPOP l 0\r\n"
	redisAnswers  = "+OK\r\n$-1\r\n>2\r\n+a\r\n_\r\n%1\r\n$1\r\nf\r\n$0\r\n\r\n:-1\r\n>3\r\n+subscribe\r\n+c\r\n:1\r\n"
)

func TestDecoders(t *testing.T) {
	for _, c := range []struct {
		decoder           func() Decoder
		requests, answers string
		want              []Statement
		running           string
	}{
		{func() Decoder { return &Postgres{} }, sqlRequests, sqlAnswers, []Statement{
			{"SELECT n, price FROM t WHERE key = 'it''s' AND n > -7 AND '$1' > ''", "(4, -12.05)"},
			{"UPDATE t SET n = NULL", "ERROR: deadlock detected"},
			{"begin; DELETE FROM t", "DELETE 3"}, {"commit", ""}, {"commit", "ROLLBACK"},
		}, "SELECT pg_sleep(9)"},
		{func() Decoder { return &Redis{} }, redisRequests, redisAnswers, []Statement{
			{`SET k "a b"`, "OK"}, {"GET none", "nil"}, {"push", "[a nil]"}, {"HGETALL h", `[f ""]`}, {"DECR n", "-1"},
			{"SUBSCRIBE c", "[subscribe c 1]"},
		}, "BLPOP l 0"},
	} {
		for _, size := range []int{1, 7, 1000} {
			d := c.decoder()
			for part := range slices.Chunk([]byte(c.requests), size) {
				d.Request(part)
			}
			var got []Statement
			for part := range slices.Chunk([]byte(c.answers), size) {
				got = append(got, d.Answer(part)...)
			}
			if !slices.Equal(got, c.want) || d.Running() != c.running {
				t.Errorf("in parts of %d bytes:\ngot  %q, %q\nwant %q, %q", size, got, d.Running(), c.want, c.running)
			}
		}
	}
}

// No bytes make a decoder panic, and its statements survive the way through the log.
func FuzzDecoders(f *testing.F) {
	f.Add([]byte(sqlRequests), []byte(sqlAnswers))
	f.Add([]byte(redisRequests), []byte(redisAnswers))
	f.Add([]byte("GET a → b ‖ \x1b[2J\r\n"), []byte("+ → \r\n"))
	f.Fuzz(func(t *testing.T, requests, answers []byte) {
		for _, d := range []Decoder{&Postgres{}, &Redis{}} {
			d.Request(requests)
			line := Line{"orders-1", 3, d.Answer(answers)}
			got, ok := ParseLine(line.String())
			if !ok || got.String() != line.String() || strings.ContainsAny(line.String()+d.Running(), "\n\x1b") {
				t.Errorf("%q came back as %q", line, got)
			}
		}
	})
}
