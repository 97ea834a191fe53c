package secret

import (
	"encoding/base64"
	"fmt"
	"strings"
	"testing"
)

func TestMask(t *testing.T) {
	for _, c := range []struct{ variable, text, want string }{
		{"ANY=not-for-others", "key=not-for-others, xnot-for-othersx", "key=***, x***x"},
		{"PASSWORD=tulip", `tulip, tulips, "a\ntulip"`, `***, tulips, "a\n***"`},
		{"ANY=hunter2", "I am hunter2.", "I am ***."},
		{"PIN=480213", "480213 at event 14802135", "*** at event 14802135"},
		{"URL=postgres://ann:p%40ssw0rd@db/shop", "postgres://ann:p%40ssw0rd@db/shop or p@ssw0rd", "*** or ***"},
		{"DSN=host=db password='two words' user=ann", "ann sent two words to db", "ann sent *** to db"},
		{"DSN=ann:tulip@tcp(db)/shop", "AUTH tulip", "AUTH ***"},
		{"KEYS=first-key-1,second-key-2", "try second-key-2", "try ***"},
		{"CERT=BEGIN\nMIIEvQIBADANBgkqhkiG9w0\nEND", "line MIIEvQIBADANBgkqhkiG9w0", "line ***"},
		{`TOKEN=a"b<c d/e`, `"a\"b<c d/e" a%22b%3Cc+d%2Fe "a\"b\u003cc d/e"`, `"***" *** "***"`},
		{"TOKEN=0123456789abcdef", `"got 01234567..." "got 012345678"… 01234567`, `"got ***..." "got ***"… 01234567`},
		{"HOOK=http://hooks.example/services/x7Kq2mPw", "POST /services/x7Kq2mPw", "POST /services/***"},
		{"DSN=http://4f9a01bc77@sentry.example/1", "sentry_key=4f9a01bc77", "sentry_key=***"},
		{"URL=postgres://db/shop?sslpassword=tulip&sslmode=require", "tulip, require", "***, require"},
		{"TOKEN=tulip", `a=\x74756c6970`, `a=\x***`},
		{"A=1", "amqp://a:b/c#d@queue/ pg://db/a?x=1&password=b&y=2", "amqp://a:***@queue/ pg://db/a?x=1&password=***&y=2"},
		{"A=1", `"DSN=ann:a:b@tcp(db)/shop" mysql://ann:b@tcp(db)`, `"DSN=ann:***@tcp(db)/shop" mysql://ann:***@tcp(db)`},
		{"A=1", "http://[::1]:80/a@b http://api:{port}/a@b", "http://[::1]:80/a@b http://api:{port}/a@b"},
		{"A=1", "redis://:x@cache, amqp://a:b@c@queue/, http://api:80/a@b", "redis://:***@cache, amqp://a:***@queue/, http://api:80/a@b"},
	} {
		s := New("api db")
		name, value, _ := strings.Cut(c.variable, "=")
		s.Add(name, value)
		if got := s.Mask(c.text); got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", c.variable, got, c.want)
		}
	}
}

func TestHarmlessValuesStay(t *testing.T) {
	for _, variable := range strings.Fields(`A=1 HOST=db LEVEL=error TOKEN_TTL=3600 AUTH=true KEY_AGE=1h30m LIMIT=10485760 SIZE=512MiB
		URL=http://payments:8080 ADDR=0.0.0.0:8080 POSTGRES_PASSWORD=postgres API_KEY=in-the-scenario`) {
		s := New("payments", "Bearer in-the-scenario")
		name, value, _ := strings.Cut(variable, "=")
		s.Add(name, value)
		if got := s.Mask(variable); got != variable {
			t.Errorf("%s has become %s", variable, got)
		}
	}
}

func TestMaskBytes(t *testing.T) {
	s := New()
	s.Add("TOKEN", "not-for-others")
	message := []byte("\x00\x0enot-for-others\x00not-for")
	if got := string(s.MaskBytes(message)); got != "\x00\x0e**************\x00*******" || message[2] != 'n' {
		t.Errorf("%q has become %q", message, got)
	}
	for _, user := range []string{"a:", "an:", "ann:"} {
		header := base64.StdEncoding.EncodeToString([]byte(user + "not-for-others"))
		if got := s.MaskBytes([]byte(header)); strings.Count(string(got), "*") < 16 {
			t.Errorf("%s has become %s", header, got)
		}
	}
}

func TestAliasesStayDistinct(t *testing.T) {
	s := New()
	s.Add("A", "production")
	s.Add("B", "staging99")
	a := NewAliases(s.Mask)
	got := fmt.Sprintln(a.Value("production"), a.Value("test"), a.Name("up_staging99"),
		a.Labels(map[string]string{"a": "staging99", "production": "production"}))
	if want := "*** test up_hidden map[a:***_2 hidden:***]\n"; got != want {
		t.Errorf("got %swant %s", got, want)
	}
}

func TestIn(t *testing.T) {
	type inner struct{ Text, Name string }
	type outer struct {
		List    []inner
		Map     map[string]any
		Pointer *inner
		None    any
		private string
	}
	before := outer{[]inner{{"a", "b"}}, map[string]any{"c": [1]string{"d"}}, &inner{Text: "e"}, nil, "f"}
	show := func(o outer) string { return fmt.Sprint(o.List, o.Map, *o.Pointer, o.private) }
	after := In(before, strings.ToUpper, "Name")
	if show(after) != "[{A b}] map[c:[D]] {E }f" || show(before) != "[{a b}] map[c:[d]] {e }f" {
		t.Errorf("%s has become %s", show(before), show(after))
	}
}

func FuzzMask(f *testing.F) {
	f.Add("postgres://ann:tulip@db/a?password=b", "x", "://a:b@")
	f.Fuzz(func(t *testing.T, value, before, after string) {
		s := New()
		s.Add("TOKEN", value)
		value = strings.TrimSpace(value)
		text := before + " " + value + " " + after
		masked := s.MaskBytes([]byte(text))
		isLeft := string(masked[len(before)+1:][:len(value)]) != strings.Repeat("*", len(value))
		if len(masked) != len(text) || isLeft && !s.isHarmless(value, true) {
			t.Errorf("%q has become %q and %q", text, masked, s.Mask(text))
		}
	})
}
