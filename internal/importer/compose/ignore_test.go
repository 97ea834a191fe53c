package compose

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

func TestDockerignore(t *testing.T) {
	const mounted = " /mounted/a /mounted/b.bak"
	for _, c := range []struct{ name, patterns, want string }{
		{"other", "conf", "/app/.env /app/conf/a /app/conf/b.bak /app/other"},
		{".dockerignore", "# local\r\n.env\r\n**/*.bak\r\n", "/app/conf/a"},
		{".dockerignore", "/conf/", "/app/.env"},
		{".dockerignore", "*\n!conf/a\n!*.go\n!go.mod", "/app/conf/a"},
		{"Dockerfile.dockerignore", "conf/a", "/app/.env /app/conf/b.bak"},
	} {
		project(t, map[string]string{
			"main.go": mainFile, ".env": "A=1", "conf/a": "", "conf/b.bak": "", c.name: c.patterns,
			"Dockerfile":   "FROM golang\nWORKDIR /app\nCOPY . .\nRUN go build -o /api .\nCMD [\"/api\"]",
			"compose.yaml": "services: {api: {build: ., volumes: ['./conf:/mounted']}}",
		})
		if got := strings.Join(slices.Sorted(maps.Keys(load(t, "compose.yaml")["api"].Files)), " "); got != c.want+mounted {
			t.Errorf("%s with %q:\ngot  %s\nwant %s", c.name, c.patterns, got, c.want+mounted)
		}
	}
}
