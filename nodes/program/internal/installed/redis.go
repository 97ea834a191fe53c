package installed

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/sim"
)

// redisFixed overrides a spec. It leaves no work to threads that clients could notice, because threads take no turns.
const redisFixed = `port 0
unixsocket socket
dir .
daemonize no
supervised no
pidfile ""
logfile ""
loglevel notice
syslog-enabled no
set-proc-title no
maxclients 900
io-threads 1
jemalloc-bg-thread no
auto-aof-rewrite-percentage 0
appenddirname appendonlydir
enable-module-command no
enable-debug-command no
enable-protected-configs no
`

// redisRefused are the settings that need other files, programs or servers.
var redisRefused = []string{"include", "loadmodule", "aclfile", "replicaof", "slaveof", "sentinel", "tls-port", "cluster-enabled"}

func (s *Server) prepareRedis() (err error) {
	s.Port = "6379"
	s.recipe = recipe{
		args: []string{"redis-server", "redis.conf"}, socket: "socket", stop: sigterm,
		turnTime: 20 * time.Microsecond,
		decoder:  func() statement.Decoder { return &statement.Redis{} },
	}
	idle := s.Spec.seconds("tcp-keepalive", 300)
	s.keepAlive = keepAlive{idle, max(idle/3, time.Second), 3} // as in anetKeepAlive
	config, last := "", map[string]string{"appendfsync": "everysec"}
	for _, given := range s.Spec.Settings {
		name, value := strings.ToLower(given.Name), strings.ToLower(strings.Trim(given.Value, `"'`))
		switch last[name] = value; {
		case strings.ContainsAny(name+value, "\r\n"):
			return fmt.Errorf("the setting %q has a line break", name)
		case slices.Contains(redisRefused, name) && value != "no" && value != "0":
			return refusedSetting(name)
		case name == "port":
			if s.Port, err = port(value); err != nil {
				return err
			}
		case name != "dir" && name != "logfile": // Redis would open them at once
			config += name + " " + given.Value + "\n"
		}
	}
	if last["appendonly"] == "yes" && last["appendfsync"] != "always" {
		config += "appendfsync no\n"
		if s.appendSync = time.Second; last["appendfsync"] == "no" {
			s.appendSync = 30 * time.Second // when Linux writes dirty pages back
		}
	}
	s.image = image{}.with("redis.conf", config+redisFixed)
	_, lines, err := s.rehearse(s.image, func(*sim.Proc, *Instance) error { return nil })
	readsProcessor := func(line string) bool {
		return strings.Contains(line, "monotonic clock: ") && !strings.Contains(line, "clock_gettime")
	}
	if err == nil && slices.ContainsFunc(lines, readsProcessor) {
		return fmt.Errorf("%s reads the clock of the processor, so its runs would not repeat\nhint: %s", s.program, installHint(Redis))
	}
	return err
}

// appendLog stands in for the thread that syncs the append-only file of Redis. A power loss keeps a random part of
// what came after the last sync.
type appendLog struct {
	synced      map[string]int64 // sizes, by name
	powerLosses uint64
}

func (a *appendLog) afterBoot(p *sim.Proc, in *Instance) error {
	if in.server.appendSync == 0 {
		return nil
	}
	losses := p.Node().Usage(sim.PowerLoss).Count
	if losses > a.powerLosses {
		err := eachAppendFile(in.folder, func(folder *os.Root, name string, size int64) error {
			f, err := folder.OpenFile(name, os.O_WRONLY, 0)
			if err != nil {
				return err
			}
			synced := min(a.synced[name], size)
			return errors.Join(f.Truncate(synced+p.Rand("power loss").Int64N(size-synced+1)), f.Close())
		})
		if err != nil {
			return err
		}
	}
	a.powerLosses, a.synced = losses, map[string]int64{}
	p.Go("sync", func(p *sim.Proc) {
		for ; ; p.Sleep(in.server.appendSync) {
			in.must(eachAppendFile(in.folder, func(_ *os.Root, name string, size int64) error {
				a.synced[name] = size
				return nil
			}))
		}
	})
	return nil
}

func eachAppendFile(folder string, visit func(folder *os.Root, name string, size int64) error) error {
	root, err := os.OpenRoot(folder)
	if err != nil {
		return err
	}
	names, err := fs.Glob(root.FS(), "appendonlydir/*.incr.aof")
	for _, name := range names {
		info, failure := root.Stat(name)
		if failure == nil {
			failure = visit(root, name, info.Size())
		}
		err = errors.Join(err, failure)
	}
	return errors.Join(err, root.Close())
}
