package installed

import (
	"strings"
	"testing"
)

func TestRisksAreNoticed(t *testing.T) {
	for _, c := range []struct {
		spec          Spec
		request, want string
	}{
		{Spec{Kind: Postgres}, "SET synchronous_commit = on; SELECT 'unlogged', 'fsync=often'", ""},
		{Spec{Kind: Postgres, Settings: []Setting{{"fsync", "off"}, {"Full-Page-Writes", "0"}}}, "", "fsync off, full_page_writes off"},
		{Spec{Kind: Postgres, Settings: []Setting{{"fsync", "off"}, {"fsync", "on"}}}, "", ""},
		{Spec{Kind: Postgres, Scripts: []Script{{"a.sql", "CREATE UNLOGGED TABLE t ()"}}}, "", "unlogged tables"},
		{Spec{Kind: Postgres}, "SET LOCAL synchronous_commit TO 'OFF'", "synchronous_commit off"},
		{Spec{Kind: Postgres}, "user\x00a\x00synchronous_commit\x00false\x00", "synchronous_commit off"},
		{Spec{Kind: Redis}, "", ""},
		{Spec{Kind: Redis, Settings: []Setting{{"appendonly", `"yes"`}}}, "", "appendfsync everysec"},
		{Spec{Kind: Redis, Settings: []Setting{{"appendonly", "yes"}, {"appendfsync", `"always"`}}}, "", ""},
		{Spec{Kind: Redis}, "$11\r\nappendfsync\r\n$2\r\nno\r\n", "appendfsync no"},
	} {
		in := &Instance{server: &Server{Spec: c.spec}}
		in.noticeSpec()
		in.notice(c.request)
		var names []string
		for _, i := range in.risks {
			names = append(names, risks[c.spec.Kind][i].name)
		}
		if got := strings.Join(names, ", "); got != c.want {
			t.Errorf("%v with the request %q has the risks %q, expected %q", c.spec, c.request, got, c.want)
		}
	}
}
