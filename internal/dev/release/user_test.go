package release

import (
	"flag"
	"path/filepath"
	"strings"
	"testing"
)

var asUser = flag.Bool("user", false, "run TestUser, which downloads modules and builds for minutes")

// TestUser installs Orrery as users do, and runs everything that it generates, outside this module.
func TestUser(t *testing.T) {
	if !*asUser {
		t.Skip("go test ./internal/dev/release -run TestUser -user")
	}
	fromGit := installFromGit(t)
	fromZip := installFromZip(t, fromGit)
	for _, user := range []shell{fromGit, fromZip} {
		user.run("orrery version").expect(0, "orrery 0.99 ")
		user.run("orrery run raft/minority-leader --seed 42").expect(0, "seed 42: ok")
	}
	t.Run("examples", func(t *testing.T) { runExamples(fromZip.empty(t)) })
	t.Run("site", func(t *testing.T) { writeSite(fromZip.empty(t)) })
	t.Run("system", func(t *testing.T) { testOwnSystem(fromGit.empty(t)) })
	t.Run("program", func(t *testing.T) { testOwnProgram(fromGit.empty(t)) })
}

// runExamples finds the bug of docs/start/your-own-program.md.
func runExamples(s shell) {
	s.run("orrery run docs/kv/kv.yaml").expect(64, "examples tour")
	s.run("orrery examples tour").expect(0)
	s.in("tour").run("orrery sweep docs/kv/kv.yaml --seeds 1-4").expect(1, "violated: linearizable")
	s.run("orrery run tour/docs/kv/lost.yaml").expect(1, "a stale read")
	s.run("orrery run tour/docs/kv/lost.yaml --knob SYNC=yes").expect(0)
}

func writeSite(s shell) {
	s.run("orrery site public").expect(0)
	if engine := read(s.t, s.path("public/engine.js")); !strings.HasPrefix(engine, "orreryEngine(") {
		s.t.Errorf("the site has no simulator: %.100s", engine)
	}
}

// testOwnSystem follows docs/start/your-own-code.md, and then keeps a failure in both ways: shrunk, and saved by the player.
func testOwnSystem(s shell) {
	const sync, noSync = "s.journal.Sync(p)", "// no sync"
	s.run("go mod init example.com/shop").expect(0)
	s.run("go get -tool", module+"/cmd/orrery@"+version).expect(0)
	s.run("go tool orrery new lock").expect(0)
	s.run("go mod tidy").expect(0)
	s.save("go run ./lock/cmd tui lock/restarts", "by-player")
	s.run("go test -v ./...").expect(0, "PASS: TestSystem", "PASS: TestByPlayer")

	s.replace("lock/lock.go", sync, noSync)
	s.run("go run ./lock/cmd shrink lock/restarts").expect(0, "wrote lock/testdata/fail/")
	s.run("go test ./... -run TestByPlayer|TestSystem/fail").expect(1, "FAIL: TestByPlayer", "FAIL: TestSystem/fail/")

	s.replace("lock/lock.go", noSync, sync)
	s.run("go test -v ./lock -run TestSystem/fail").expect(0, "PASS: TestSystem/fail/")
}

// testOwnProgram follows docs/start/your-own-program.md: the installed command, and then a test module beside the program.
func testOwnProgram(s shell) {
	const goMod = "module example.com/store\n\ngo 1.26.0\n"
	s.write("go.mod", goMod)
	s.write("store/main.go", read(s.t, filepath.Join("testdata", "store", "main.go")))
	s.run("orrery new --program ./store").expect(0, "created store.yaml")
	s.run("orrery shrink store.yaml --runs 10 --output lost.yaml --fault", "at 3s: restart n1").expect(0)

	tests := s.in("simulation")
	tests.run("orrery run ../lost.yaml").expect(1, "linearizable")
	tests.run("go mod init example.com/store/simulation").expect(0)
	tests.run("go get", module+"@"+version).expect(0)
	s.write("calm.yaml", read(s.t, filepath.Join("testdata", "store", "calm.yaml")))
	tests.save("orrery tui ../calm.yaml", "by-player")
	tests.run("go mod tidy").expect(0)
	tests.run("go test -v .").expect(0, "PASS: TestByPlayer")

	s.replace("store/main.go", "values.Store", "values.LoadOrStore")
	tests.run("go test -v .").expect(1, "FAIL: TestByPlayer") // and not the cached result
	if now := read(s.t, s.path("go.mod")); now != goMod {
		s.t.Errorf("the program's go.mod has changed:\n%s", now)
	}
}
