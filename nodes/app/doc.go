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
// With "50 users", each user waits for an answer and then thinks for a second. The field workload sets
// everything else, such as the number of keys and the stages of the load.
//
// # Services
//
// A field of a service defines a request if its value is a list, and a setting otherwise. The settings in defaults apply to all
// services. Each setting is also a knob: --knob defaults.tries=3 --knob services.catalog.replicas=4.
//
// A request is a list of steps that run in order:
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
// With "proxy: nginx", "proxy: envoy" or "proxy: istio", a service makes its calls as that proxy does, with the proxy's
// defaults. A step can be a mapping with settings of its own:
//
//	{call: stock.count, timeout: 5s}  also connect-timeout, deadline, tries, retry-on, retry-at, retry-for and backoff
//	{limit: 10/s, burst: 20}          rejects requests beyond a rate; also delay-after, per and zone
//	{keep: 10m}                       keeps the answer of the later steps; also collapse and stale-on
//
// A call looks for each setting in this order: its step, the called service, the proxy, defaults.
// The settings of steps are knobs too: --knob routes.web.page.timeout=2s.
//
// The kinds of failure are refused, unreachable (no connection in time), reset, timeout, and a status code. The setting retry-on
// lists the kinds to retry: "retry-on: refused timeout 503".
//
// # Stores
//
// A store runs another system inside the application: replica (is: database), raft (is: raft) or cache (is: cache, of:
// DATABASE). A store has the requests read and write, and all knobs of its system. Databases
// also have the request take. It lowers a product's stock by one, and fails if the product is sold out.
//
// A queue (is: queue, to: mail.send) has the request send, which is answered as soon as the event is stored.
// Its consumers then call the request in the field to, here mail.send, for each event. They retry until the call succeeds.
//
// A saga (is: saga) has the requests buy and look, and a data pipeline (is: jobs) has report and recommend.
//
// # Kubernetes
//
// With the field kubernetes, such as "kubernetes: {machines: 3}", the replicas are pods. Kubernetes restarts
// crashed pods, replaces the pods of lost machines, and scales services that have the setting scale.
// "crash machine-1" cuts the power of a machine and all its pods. "do deploy web" starts a rolling update.
//
// Probes, limits and shutdown behaviour are settings, such as "readiness: http every 5s failures 2",
// "cpu-limit: 250m" and "pre-stop: 5s". After the fault "kill", a pod restarts at once; "disable" keeps it down.
//
// Stores are StatefulSets, and so are services with the setting stateful. Their pods keep their names and disks, and start
// one after the other.
//
// # Certificates
//
// With the setting tls, callers and replicas show each other a certificate when they first meet. A node named
// "certificates" signs them. Users have certificates too, unless the file says otherwise:
// "web.page: 10/s and 2/s without certificate". A service with "allow: web" accepts calls only from the service web.
//
// # Faults
//
// Each service is a role, so "crash stock" crashes all of its replicas. They are called stock-1, stock-2
// and so on. "terminate stock-1" stops a replica gracefully, as a deployment does. The replica keeps serving
// for the time set by drain, while its callers switch to other replicas.
//
// The faults "request delay", "request abort" and "reply abort" select requests by their names:
// "request delay 100ms stock.count stock".
//
// Each replica has the label app, set to the name of its service. Most Chaos Mesh experiments
// select pods by this label. A service can set more labels, and its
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
// There is an exception to A3 and A4. If the share of healthy replicas is below the panic threshold, a caller
// ignores health and uses all replicas.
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
// A replica that rejects a request answers ErrOverloaded, ErrLimited or ErrTooLate. If a replica
// accepts a request and cannot complete it, it answers with a Failure. That answer names the first
// request that failed in the chain of calls.
//
// # What it survives
//
// The faults that an application survives depend on its policies. The scenarios show when a policy helps or harms.
package app
