// Package program is a Go program of your own, which runs unchanged on the nodes of a simulated world.
// A scenario file describes it:
//
//	scenario: my-store
//	program: ./cmd/server                   # a main package, in the current folder, beside the file or above it
//	replicas: 3                             # n1, n2 and n3
//	args: [-id, "{name}", -peers, "{others:8080}"]
//	env: {LOG_LEVEL: info}                  # each variable is also a knob
//	restart: always 1s                      # or on-failure, or no, which is the default
//	ready: GET :8080/health                 # by default, the port of the first request must be open
//	http:                                   # what clients send for an operation
//	  read: GET :8080/kv/{key}              # the answer is the value; 404 means that there is none
//	  write: PUT :8080/kv/{key} {value}
//	  refused: [409, 503]                   # these answers mean that nothing was done
//	workload: {kind: register, clients: 3}
//	faults: ["at 5s for 4s: isolate n1", "at 11s for 2s: crash n2"]
//	run: 20s
//
// In args and env, {name} is the name of the node, {number} its number from 1, {others:8080} a list such as
// n2:8080,n3:8080, and {all} a list of all nodes. The operations are those of the workloads register (read,
// write), counter (read, add-and-get), set (read, add), queue (enqueue, dequeue) and request (get, post).
// Each client sends its requests to one server, until one fails.
//
// A dense storm draws from lists such as replicas: [3, 5] and env: {BATCH: [1, 100]}. Other runs use the first
// value. Each line that the program prints is a moment for faults: "after n1 logs compacting: crash n1".
//
// Lines are also assertions. With prints: {never: [corrupt], sometimes: ["replayed * records"]}, a line that contains
// "corrupt" ends the run as violated, and a sweep says if no seed printed the other text. * is any text.
// Assertions of the Antithesis SDK work in the same way.
//
// With metrics: GET :8080/metrics, a node scrapes each server every second, for orrery alerts and --metrics. The long form is
// metrics: {request: "GET :8080/metrics", every: 15s}. With several programs, request can map their names to requests.
//
// A program with OpenTelemetry's exporter for OTLP has a collector on its node, and its spans join those of --traces.
// orrery sweep --cover writes which statements of the programs the seeds have reached.
//
// A panic that net/http recovers and logs ends the run as violated, unless the file has panics: allow.
//
// Without http, users or client, the servers run without clients.
//
// # Services with JSON
//
// A body that is a JSON object or list is sent as application/json. Requests can have headers, and name a part of the answer:
//
//	http:
//	  headers: {Authorization: Bearer test}               # of all operations; each can have its own
//	  read: {request: "GET :8080/count/{key}", value: sums.0.total}
//	  dequeue: {request: "POST :8080/pop", none: empty}   # this answer means that there is no value
//
// The field users replaces http with sequences of requests, and stubs stands in for outside APIs.
// docs/guides/http-apis.md explains them.
//
//	users:
//	  buy:
//	    - 'POST :8080/orders {"n": {unique}}'             # also {key} and {user}; api:8080 names one of the programs
//	    - {headers: {Token: x}, tries: 3, sleep: 10ms}    # an item without a request belongs to the one before it
//	    - save: {order: order.id}
//	    - {request: "GET :8080/orders/{order}", expect: 200, has: {state: paid}}
//	stubs:
//	  POST bank.example/charges:
//	    answer: ['201 {"id": {unique}}', 503]             # one of them at random
//	    delay: uniform 10ms 400ms
//	    idempotency-key: Idempotency-Key                  # a call with a known value gets the first answer again
//	    at-most: 1                                        # successful calls for each path,
//	    per: order                                        # and for each value of this field in the request
//
// # Real servers
//
// These fields describe a server that needs more. docs/reference/servers.md explains them.
//
//	program: example.com/db/cmd/db@v1.2.0   # an import path with a version, which is the knob version
//	upgrade: v1.3.0                         # the program after "do upgrade n1", until "do downgrade n1"
//	build-tags: [netgo]
//	files: {/etc/db.conf: ./db.conf}        # on the disk before the first start
//	hosts: ["{name}.db.svc"]                # further names of each server
//	memory: 512MiB
//	disk: 2GiB
//	date: 2026-03-29                        # when the run begins; 2026-01-01 by default
//	roles: {leader: became leader}          # the server that printed this last, for "isolate leader"
//
// {each: {name}=http://{name:2380}} repeats a text for each server, with commas. {knob:LOG_LEVEL} is the value of a
// knob. The field programs has several kinds of servers, each with these fields except date and roles:
//
//	programs:
//	  api: {program: ./api, args: ["{all db:5432}"]}  # one server, named api
//	  db: {program: ./db, replicas: 3}                # db1, db2 and db3; the name db stands for all
//	front: [api]                                      # the kinds that clients talk to; by default, all
//
// If a server has a protocol of its own, a program with its library replaces ready and http. It runs on the node of each
// client, reads operations of any workload as lines of JSON, and prints their results. orrery new --client DIR drafts it.
//
//	client:
//	  program: ./client        # args, env, files, build-tags, memory and restart are as for servers
//	  args: ["{all:4222}"]     # for the last reads, it starts again with each server alone
//	  ready-within: 90s        # 1m by default; faults count from the second after all clients are ready
//	  isolation: serializable  # only for the workloads transactions and comments
//
// The command orrery new --program ./cmd/server drafts such a file.
//
// # Services on PostgreSQL and Redis
//
// A Compose file replaces the field program. Its services with build run as programs, and the images postgres and redis
// are the servers that are installed on this machine. Images of Kafka and S3 get stand-ins. docs/start/your-services.md explains it.
//
//	compose: compose.yaml                     # or its folder, or a list: later files override, and other names are files with variables
//	programs:                                 # changes of its services
//	  api: {env: {LOG_LEVEL: debug}}          # each variable is a knob, such as api.LOG_LEVEL
//	  queue: {program: ./stand-in}            # in place of an image
//	  cache: miniredis                        # or kfake, or gofakes3; also without a Compose file
//	  events: {stand-in: kfake, env: {TOPICS: "orders:3"}}
//	  frontend: none
//	always:                                   # after each transaction, these queries return no rows
//	  no stock is negative: SELECT * FROM stock WHERE n < 0
//	finally:                                  # after the faults and the clients have ended
//	  one leader: {db: SELECT * FROM leaders, rows: 1}
//
// # Maelstrom
//
// Programs for Maelstrom, such as solutions of the Gossip Glomers challenges, exchange messages through their
// standard input and output. For them, the name of a workload replaces the fields ready and http:
//
//	program: ./maelstrom-broadcast
//	replicas: 5
//	maelstrom: broadcast
//
// The workloads are echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, kafka, txn-list-append
// and txn-rw-register. The nodes are n0, n1, ..., unless the file names nodes and not n0. Package nodes/program/maelstrom has the details.
//
// # Other languages
//
// The field program can also name a file such as node.wasm, which any language can have: compile it for WASI
// preview 1, for example with rustc --target wasm32-wasip1. Such programs have files, but no network, so they
// need Maelstrom's messages.
//
// # From Go
//
// Tests can mix programs with simulated Go code:
//
//	store, err := program.Build(".", "./cmd/store")
//	...
//	for _, name := range []string{"a", "b", "c"} {
//		w.Node(name, store.Boot(program.Options{Args: []string{"-peers", "a,b,c"}}))
//	}
//	w.Client("alice", func(p *sim.Proc) {
//		var client program.HTTP
//		status, body, err := client.Do(p, "GET", "http://a:8080/kv/x", "", time.Second)
//		...
//	})
//
// TestStore in example_test.go is a whole test.
//
// Build compiles the program for WebAssembly with the installed Go. Files, connections, time, random
// numbers and signals are those of the simulated machine, so all faults of package sim apply to the program.
// The same seed gives the same run, byte for byte, as long as the program is compiled by the same version
// of Go.
//
// # What the program sees
//
//   - The host name is the name of the node. The names of all nodes resolve to addresses: 10.0.0.1 is the
//     first node of the world. Other names do not exist.
//   - The system calls of Linux for files, locks, pipes, mapped memory and sockets: see docs/concepts/compared-with-linux.md.
//   - TCP and UDP between the nodes. Ports on 127.0.0.1 are private. Node.Terminate sends SIGTERM.
//   - An empty disk with the folder /tmp. It survives crashes as ext4 does. In scenarios, it has 512 MiB by default.
//   - One core, and by default 256 MiB of memory. The default of GOGC is 400, which makes runs faster.
//   - The arguments and variables in Options. It cannot reach anything on the machine that runs the
//     simulation.
//
// Computing takes virtual time on the simulated cores: 2 ns for each call and each round of a loop. For
// encoding JSON, sorting, maps and regular expressions, that is between 0.5 and 1.5 times what the same code
// takes outside of the simulation. Loops over bytes, such as SHA-256, take 5 to 6 times as long.
//
// Goroutines stall at random locks, channels and atomic variables, so that others overtake them. The knob stalls is the
// longest stall, and 0s switches them off. A goroutine that computes for 10 ms yields at its next function call.
//
// Its output is in the events and the hash of the run. If the program fails and is not
// restarted, the run ends as violated. So does a run in which a program computes for 5 s without waiting.
//
// # Limits
//
//   - Go packages are compiled from the files that they have for Linux, without cgo and assembly.
//   - A system call that is not simulated fails, and the report names it. If that stops the program, the run ends as unknown.
//   - A server sees the address of a client, but not its port.
package program
