// Package app is an application that you describe in the scenario file: services, their calls, their stores.
//
// A scenario file with the fields users and services needs no other system:
//
//	scenario: shop
//	users: {web.page: 120/s, web.buy: 8/s}
//	services:
//	  web:
//	    replicas: 2
//	    page: [2ms, catalog.list and ads.pick else skip]
//	    buy: [2ms, orders.write]
//	  catalog: {list: [exponential 3ms, products.read]}
//	  ads: {pick: [8ms]}
//	  products: {is: database}
//	  orders: {is: database}
//	defaults: {timeout: 300ms, tries: 2}
//	faults: ["at 5s for 3s: slow 10x catalog"]
//	objectives: [failed < 1%]
//
// # Users
//
// The field users says how often each request is made. A rate such as 120/s can overload the application.
// With "50 users", each user waits for an answer and then thinks for a second. The field workload can change
// the rest, such as the number of keys and the stages of the load.
//
// # Services
//
// In a service, a list is a request and anything else is a setting. The settings in defaults are for all
// services. Each setting is also a knob: --knob defaults.tries=3 --knob services.catalog.replicas=4.
//
// A request is a list of steps, one after the other:
//
//	5ms                 a core works, for a fixed time or a distribution such as exponential 5ms
//	wait 150ms          time passes without a core
//	stock.count         a call to a replica of another service
//	every shard.search  a call to all replicas at the same time
//	async mail.send     a call whose answer nobody waits for
//	fail                the request fails, with the status 500 or another: fail 503
//
// Steps can be combined:
//
//	10% ads.pick        happens with this probability
//	3x stock.count      happens three times
//	90% a.x or b.x      one of the two happens, a.x with this probability
//	a.x else b.y        b.y replaces a.x if that fails; "else skip" continues without it
//	a.x and b.y         happen in parallel; the step ends with the later one
//
// The word once before the first step marks a request that must not be carried out twice. Callers
// retry it only if the failed try had no effect.
//
// The words critical and sheddable, in the same place, set the priority of a request and of all calls
// that it makes. A full queue rejects sheddable requests first and critical ones last.
//
// # Proxies and routes
//
// With "proxy: nginx", "proxy: envoy" or "proxy: istio", a service makes its calls as that program does, and with its
// defaults. A step can be a mapping with settings of its own:
//
//	{call: stock.count, timeout: 5s}  also connect-timeout, deadline, tries, retry-on, retry-at, retry-for and backoff
//	{limit: 10/s, burst: 20}          rejects requests beyond a rate; also delay-after, per and zone
//	{keep: 10m}                       keeps the answer of the later steps; also collapse and stale-on
//
// A call takes each setting from its step, else from the service that it calls, else from the proxy, else from defaults.
// The settings of steps are knobs too: --knob routes.web.page.timeout=2s.
//
// A try fails as refused, unreachable (no connection in time), reset, timeout, or with a status. The setting retry-on
// selects from these: "retry-on: refused timeout 503".
//
// # Stores
//
// A store is one of the systems replica (is: database), raft (is: raft) and cache (is: cache, of:
// DATABASE) inside the application. It has the requests read and write, and all knobs of its system. Databases
// also have the request take. It removes one piece of a product, and fails when none of its pieces are left.
//
// A queue (is: queue, to: mail.send) has the request send, which is answered as soon as the event is stored.
// Its consumers then call the other request with each event. They try it again until it succeeds.
//
// A saga (is: saga) has the requests buy and look, and a data pipeline (is: jobs) has report and recommend.
//
// # Kubernetes
//
// With the field kubernetes, such as "kubernetes: {machines: 3}", the replicas are pods. Kubernetes restarts
// those that crash, replaces those of lost machines, and scales services that have the setting scale.
// "crash machine-1" is a power loss of a machine with all its pods, "do deploy web" a rolling update.
//
// Probes, limits and the way in which a pod stops are settings, such as "readiness: http every 5s failures 2",
// "cpu-limit: 250m" and "pre-stop: 5s". A pod that "kill" ends is restarted at once; "disable" keeps it down.
//
// Stores are StatefulSets, and so are services with the setting stateful. Their pods keep their names and disks, and start
// one after the other.
//
// # Certificates
//
// With the setting tls, callers and replicas show each other a certificate when they first meet. A node named
// certificates signs them. Users have certificates too, except those that a file describes as
// "web.page: 10/s and 2/s without certificate". With "allow: web", only the service web may call.
//
// # Faults
//
// Each service is a role, so "crash stock" crashes all of its replicas. They are called stock-1, stock-2
// and so on. "terminate stock-1" is what a deployment does: the replica serves on for the time in drain,
// while its callers turn to others.
//
// The faults "request delay", "request abort" and "reply abort" select requests by their names:
// "request delay 100ms stock.count stock".
//
// The name of the service is also the label app of its replicas, by which most Chaos Mesh experiments
// select pods. A service can set more labels, and its
// namespace: stock: {labels: {tier: storage}, namespace: shop}.
// Pods also have the labels machine and revision.
//
// # Promises
//
//	A1  A request marked once is carried out at most once.
//	A2  The retries of a machine stay within its retry budget.
//	A3  A caller sends no requests to replicas that are draining, ejected or unhealthy.
//	A4  A dead replica gets no requests once health checks have had time to notice.
//	A5  A caller knows how many of its requests are outstanding at each replica.
//	A6  An ejected replica gets another chance when its ejection ends.
//	A7  With round-robin and random, equal replicas get equal shares of the requests.
//	A8  With hash, no replica has more than 1.25 times the average load of a caller.
//	A9  The queue of a replica never grows beyond its limit.
//	A10 After the first answer to a hedged request, no other try begins.
//	A11 The stores keep the promises of their systems, and each adds its own checks.
//	A12 At the end, the database has every write that users know of, or a later one.
//	A13 An open circuit breaker lets one call pass at a time.
//	A14 Replicas that share a rate limit admit no more than it allows.
//	A15 No more pieces of a key are taken from a store than there were.
//	A16 With tls, a replica accepts only callers with a valid certificate.
//	A17 A replica never answers with what it fetched before it was purged.
//	A18 Each alternative of a traffic split gets its share of the requests.
//	A19 An instance of a serverless function works on one request at a time.
//
// There is an exception to A3 and A4. If fewer replicas are healthy than the panic threshold, a caller
// ignores their health and uses all of them.
//
// Latency and error rate are not promises. A scenario sets objectives for them.
//
// # Messages
//
//	Call{Request, ID, Try, Key, Value, Left}  asks a replica for a request
//	Answer{Value, Draining}                   what its last read of a store returned, and whether the
//	                                          replica is about to stop
//	Purge{}                                   forget the answers that you keep
//	Probe{}                                   a health check; answered by an Answer
//	Cancel{ID, Try}                           the caller no longer needs this try
//	Hello{Certificate}                        a TLS handshake; answered by a Certificate
//	Sign{Identity}                            asks for a certificate
//	Admit{Client}                             asks the counter of a rate limit that replicas share
//
// A replica that rejects a request answers ErrOverloaded, ErrLimited or ErrTooLate. A request that
// fails later is answered by a Failure, which names the request where the failure began.
//
// # What it survives
//
// That depends on its policies. The scenarios show when they help and when they do harm.
package app
