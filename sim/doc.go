// Package sim simulates a distributed system in one process. Nodes crash, links lose messages,
// disks lose unsynced data and clocks are wrong. Everything runs on one virtual clock, which
// jumps from event to event, so waiting takes no real time.
//
// A run is a pure function of scenario, seed and interventions. The same three give the same
// events in the same order on every machine. So a failure can be repeated as often as needed,
// and other seeds show other runs of the same system.
//
// # A first world
//
// Simulated code is plain Go that blocks where it waits:
//
//	w := sim.New(sim.Config{Seed: 7})
//	defer w.Close()
//	w.Node("server", func(p *sim.Proc) { // runs at boot, and again after every restart
//		p.Serve(func(p *sim.Proc, req sim.Message) (any, error) {
//			return "hello " + req.Body.(string), nil
//		})
//	})
//	w.Client("alice", func(p *sim.Proc) {
//		reply, err := sim.Call[string](p, "server", "alice", time.Second)
//		fmt.Println(reply, err)
//	})
//	fmt.Println(w.Run(10 * time.Second))
//
// It prints "hello alice <nil>" and "ok". The run lasts 10 s of virtual time, but only
// microseconds of real time.
//
// # Vocabulary
//
//   - A [World] is one simulated cluster. [World.Run] lets time pass and returns an [Outcome].
//     Worlds are independent of each other and can run in parallel. Close each one after use.
//   - A [Node] is a machine with its own memory, clock, cores and disk. Its boot function runs
//     when the node is added and after every restart.
//   - A process ([Proc]) is code that runs on a node. [Proc.Go] starts more processes.
//   - A client, added by [World.Client], is a process outside the cluster that uses it.
//   - A link connects two nodes in one direction. A [Link] configures its latency, bandwidth,
//     loss, duplication, reordering and corruption. Use Config.Link for all links,
//     [World.SetSites] for regions and zones, and [World.SetLink] for one pair of nodes.
//   - An [Event] is the smallest step of a run. It has a number, a time and a cause: the event
//     that led to it. An [Observer] sees all events.
//   - The hash of a run ([World.Hash]) covers all its events. Package record finds the event at
//     which two runs differ.
//
// # Simulated code
//
// Exactly one process runs at a time, and processes switch only at blocking calls. Code without
// blocking calls is therefore atomic and needs no locks. Events that are due at the same virtual
// time run in an order drawn from the seed, so races show up on some seeds. The rules:
//
//   - Keep the state of a node in variables of its boot function. A crash must lose it, and other
//     variables would survive. Use a [File] for data that survives.
//   - Use only the [Proc] passed to the current function.
//   - Do not use goroutines, Go channels, package sync, time.Now, time.Sleep or global randomness.
//     Use the counterparts in the next list.
//   - Do not range over a map if the order can affect the run.
//   - Do not change a message after sending it: bodies are not copied. Config.Checking finds
//     such changes.
//   - Do not recover from the panic that ends a killed process. Deferred functions run, but after
//     a crash their calls have no effect.
//
// What a process can use:
//
//   - Processes: [Proc.Go], [Group], [Chan], [Mutex], [Cond], [Semaphore], [WaitGroup].
//   - Time: [Proc.Sleep], [Proc.After], [Proc.Now] for wall time, [Proc.Elapsed] for intervals.
//     All of them follow the clock of the node, which can be wrong.
//   - Requests: [Call] sends a request and waits for the reply of a [Proc.Serve] handler.
//     It times out if the other node is down or cut off for too long.
//   - Datagrams: [Proc.Send], [Proc.Recv] and [Proc.Handle]. They can be lost, duplicated or
//     reordered.
//   - Streams: [Proc.Dial] and [Port.Accept] open a [Conn], which keeps messages in order. Calls and
//     streams use TCP as on Linux: lost messages are sent again, and a restarted node resets old
//     connections. The page docs/project/accuracy.md shows measurements.
//   - Ports: an address is the name of a node, or "node:port" for a port opened by [Proc.Listen].
//   - Disk: [Proc.Open] returns a [File]. Only [File.Sync] makes data durable. The seed decides
//     how much of the other data survives a crash.
//   - CPU: [Proc.Work] keeps one core busy. Other processes wait for a core, or share it in time
//     slices, so overload builds up as on a real machine.
//   - Randomness: [Proc.Rand] returns independent streams, all derived from the seed.
//
// Functions passed to [Proc.Handle] and [Proc.After] run without a process of their own. They
// are cheap, but must not block.
//
// # Faults
//
//   - Nodes: [Node.Crash] is a loss of power. [Node.Kill] and [Node.Terminate] end only the program.
//     [Node.Restart], [Node.Pause] and [Node.Resume].
//   - Links: [World.Partition] and [World.Isolate] cut links in both directions, [World.Cut] in one.
//     [World.Hold] keeps back all messages of a link. [World.Degrade] adds latency, loss and more.
//   - Messages: [World.DropMessage], [World.DeliverMessage] and [World.HoldMessage] affect one
//     message in flight. Its ID is the number of its KindSend event.
//   - Clocks: [Node.Skew], [Node.Drift] and [Node.Sync].
//   - Cores: [Node.SetCores], [Node.SetSpeed] and [Node.Stress].
//   - Disks: [Disk.Degrade], [Disk.Rot] and [Disk.Wipe].
//   - Services: [Node.FailLookup], [Node.FailReplies] and [Node.ExpireCertificate].
//
// Many faults return a value that undoes exactly this fault, so overlapping partitions do not heal
// each other. [World.Heal] undoes all faults. [World.At] schedules a fault.
//
// # Example: a quorum
//
// A write succeeds when two of three replicas have stored it. A [Group] sends the calls in
// parallel and returns the first two replies:
//
//	w := sim.New(sim.Config{Seed: 1})
//	defer w.Close()
//	replicas := []string{"a", "b", "c"}
//	for _, name := range replicas {
//		w.Node(name, func(p *sim.Proc) {
//			stored := "" // memory: a crash loses it
//			p.Serve(func(p *sim.Proc, req sim.Message) (any, error) {
//				stored = req.Body.(string)
//				return stored, nil
//			})
//		})
//	}
//	write := func(p *sim.Proc, value string) error {
//		g := sim.NewGroup[string](p)
//		for _, to := range replicas {
//			g.Go(to, func(p *sim.Proc) (string, error) {
//				return sim.Call[string](p, to, value, 100*time.Millisecond)
//			})
//		}
//		_, err := g.First(2)
//		return err
//	}
//	w.Client("writer", func(p *sim.Proc) {
//		fmt.Println("all reachable: ", write(p, "x") == nil)
//		first := w.Isolate("a")
//		fmt.Println("one cut off:   ", write(p, "y") == nil)
//		w.Isolate("b")
//		fmt.Println("two cut off:   ", write(p, "z") == nil)
//		first.Heal()
//		fmt.Println("one healed:    ", write(p, "z") == nil)
//	})
//	fmt.Println(w.Run(time.Second))
//
// # Example: a race
//
// Two clients increment a counter by reading and writing it. On some seeds both read the same
// value, and one update is lost:
//
//	run := func(seed uint64) (sum int) {
//		w := sim.New(sim.Config{Seed: seed})
//		defer w.Close()
//		w.Node("counter", func(p *sim.Proc) {
//			p.Serve(func(p *sim.Proc, req sim.Message) (any, error) {
//				if value, isWrite := req.Body.(int); isWrite {
//					sum = value
//				}
//				return sum, nil
//			})
//		})
//		for _, name := range []string{"ann", "bob"} {
//			w.Client(name, func(p *sim.Proc) {
//				p.Sleep(p.Rand("start").Duration(0, 10*time.Millisecond))
//				value, _ := sim.Call[int](p, "counter", "read", time.Second)
//				sim.Call[int](p, "counter", value+1, time.Second)
//			})
//		}
//		w.Run(time.Second)
//		return sum
//	}
//	lost := 0
//	for seed := uint64(1); seed <= 100; seed++ {
//		if run(seed) != 2 {
//			lost++
//		}
//	}
//	fmt.Printf("an update was lost on %d of 100 seeds\n", lost)
//
// Package simtest runs such loops in go test and prints a command that reproduces each failure.
//
// # How runs end
//
// [World.Run] returns an [Outcome] with one of these statuses. Except for ok, it names the node, the
// process and the last event.
//
//   - ok: the requested time has passed.
//   - violated: a check has called [World.Fail] or [Proc.Fail], or an [World.Invariant] does not hold.
//   - crashed: simulated code has panicked. The outcome contains the stack.
//   - stuck: the run cannot make progress. Either clients wait although no event is left, or virtual
//     time stands still (Config.InstantLimit), or a process does not yield: it computes for too long
//     (Config.HangAfter), or waits for a Go channel, a lock or time.Sleep.
//   - unknown: a panic or runtime.Goexit outside the simulated code has interrupted the run.
//
// Wrong arguments, such as an unknown node or a negative latency, panic at the call.
//
// Endless recursion ends the run as crashed if it calls the simulator, for example p.Send or p.Sleep.
// Without such a call, Go ends the whole program with "stack overflow", and nothing can prevent that.
package sim
