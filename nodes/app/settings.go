package app

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/nodes/app/kube"
	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// settings say how a service runs and how others call it. Each is a knob for all services, such as
// defaults.timeout, and one for each service, such as services.stock.timeout.
type settings struct {
	Replicas    int           `default:"1" min:"1" max:"1000" help:"number of machines that run the service"`
	Cores       int           `default:"1" min:"1" max:"1024" help:"CPU cores of each replica"`
	Speed       float64       `default:"1.0" min:"0.001" max:"1000" help:"speed of the cores; with 2, all work takes half the time"`
	Concurrency count         `default:"any" help:"requests that a replica works on at a time; the others wait in its queue"`
	Queue       count         `default:"any" help:"requests that may wait in a replica; further requests are rejected (load shedding)"`
	Receive     time.Duration `default:"0s" min:"0s" help:"CPU time for receiving a request, even if it is then rejected"`

	Keep     time.Duration `default:"0s" min:"0s" help:"how long a replica caches the answer for a key, like a CDN or nginx's proxy_cache; 0s: no caching"`
	Items    count         `default:"any" help:"with keep: number of answers that a replica caches; it evicts the least recently used"`
	Collapse bool          `default:"false" help:"with keep: if several requests for a key come at once, one is carried out and the others wait for its answer"`

	ColdStart sim.Dist      `default:"0s" help:"serverless: time to start an instance, such as lognormal 300ms 0.5; an instance handles one request at a time; 0s: instances always run"`
	KeepWarm  time.Duration `default:"10m" min:"0s" help:"serverless: how long an instance without requests is kept"`

	Limit      rate    `default:"none" help:"rate limit of the service, such as 400/s or 100/m"`
	LimitPer   string  `default:"service" choices:"service key" help:"whether the limit applies to the whole service or to each key, such as a customer"`
	LimitScope string  `default:"split" choices:"split replica shared" help:"split: each replica admits its share of the limit; replica: each admits the full limit; shared: replicas use a common counter"`
	Limiter    string  `default:"gcra" choices:"gcra token-bucket sliding-window fixed-window" help:"algorithm of the rate limit"`
	Burst      percent `default:"10%" help:"share of the limit that may come at once, for gcra and token-bucket"`

	Proxy string `default:"none" choices:"none nginx envoy istio" help:"the proxy that makes this service's calls, with the proxy's defaults"`

	Timeout  time.Duration `default:"1s" min:"0s" help:"how long a caller waits for one try; 0s: no limit"`
	Deadline time.Duration `default:"0s" min:"0s" help:"time limit for all tries together; downstream services learn the remaining time and stop when it is up; 0s: none"`
	Tries    int           `default:"1" min:"1" max:"100" help:"maximum number of tries for a request, including the first"`
	Budget   percent       `default:"20%" help:"retry budget of a caller: retries per request, on average; none: unlimited, which allows retry storms"`
	Backoff  time.Duration `default:"25ms" min:"0s" help:"mean pause before the first retry; it doubles for each further retry, up to 1s"`
	Hedge    time.Duration `default:"0s" min:"0s" help:"how long a caller waits before it also asks a second replica; 0s: never"`
	Balance  string        `default:"two-choices" choices:"round-robin random least-connections two-choices peak-ewma hash shard" help:"how a caller chooses a replica; with shard, only one replica can answer for each key"`
	Weights  weights       `default:"1" help:"relative capacities of the replicas, such as 5,1,1, for round-robin, least-connections and two-choices; weight 0 marks a backup, used only if no other replica is healthy"`

	ConnectTimeout  time.Duration `default:"0s" min:"0s" help:"separate time limit for connecting; 0s: connecting counts towards timeout"`
	Keepalive       bool          `default:"true" help:"a caller reuses its idle connections"`
	RetryOn         kinds         `default:"any" help:"failures that a caller retries: refused, unreachable, reset, timeout, 5xx, or a status"`
	RetryAt         string        `default:"other" choices:"other any" help:"whether a retry avoids the replicas that were tried"`
	RetryFor        time.Duration `default:"0s" min:"0s" help:"time after which no further try begins; 0s: none"`
	ParallelRetries parallel      `default:"any" help:"most retries in flight per caller: a number, or a share of its calls (never below 3)"`

	MaxFails    maxFails     `default:"1" help:"failures until nginx marks a replica down, such as 3, or 1,3,1 by replica; 0: never"`
	FailTimeout failTimeouts `default:"10s" help:"how long nginx treats a replica as down, and how long it remembers a failure"`

	EjectOn    kinds         `default:"any" help:"with outlier: failures that count, written as in retry-on; any: all except rejections"`
	EjectMost  percent       `default:"10%" help:"with outlier: share of the replicas that may be ejected at the same time"`
	EjectOne   bool          `default:"true" help:"with outlier: one replica may be ejected, even if that exceeds eject-most"`
	EjectEvery time.Duration `default:"10s" min:"1ms" help:"with outlier: time between the checks that end ejections"`

	ProbeTimeout time.Duration `default:"0s" min:"0s" help:"with probe: how long a health check may take; 0s: half of probe"`
	ProbeFails   int           `default:"3" min:"1" max:"1000" help:"with probe: consecutive failed checks that make a replica unhealthy"`
	ProbePasses  int           `default:"2" min:"1" max:"1000" help:"with probe: consecutive passed checks that make it healthy again"`

	Connections count `default:"any" help:"requests that a caller may have in progress at the service; the others wait for a connection"`
	Pending     count `default:"any" help:"with connections: requests that may wait; further requests fail immediately, as with the circuit breakers of Envoy and Istio"`

	Throttle     float64       `default:"0.0" min:"0" max:"1000" help:"adaptive throttling: highest ratio of requests sent to requests accepted by the service; Google uses 2; 0: no limit"`
	Breaker      trip          `default:"none" help:"circuit breaker: share or number of failed calls after which a caller stops calling, such as 50% or 6 in a row"`
	BreakerSleep time.Duration `default:"5s" min:"1ms" help:"how long a circuit breaker stays open before a single call probes the service"`
	BreakerPer   string        `default:"service" choices:"service replica" help:"whether an open circuit breaker stops calls to the whole service or to one replica"`

	Probe    time.Duration `default:"0s" min:"0s" help:"time between a caller's health checks; a check runs the service's request named health, if any; 0s: none"`
	Outlier  int           `default:"0" min:"0" help:"consecutive failed calls after which a caller ejects a replica; 0: never"`
	EjectFor time.Duration `default:"30s" min:"1ms" help:"how long the first ejection of a replica lasts; the second lasts twice as long, and so on"`
	Panic    percent       `default:"50%" help:"panic threshold: below this share of healthy replicas, a caller ignores health; none: never"`
	TLS      bool          `default:"false" help:"mutual TLS: a replica accepts only callers that show a valid certificate"`
	Allow    allowed       `default:"any" help:"with tls: the callers that may use the service, such as web,users"`
	Lifetime time.Duration `default:"24h" min:"1s" help:"with tls: how long a certificate is valid; it is renewed halfway through"`

	Surge       kube.Amount   `default:"25%" help:"with kubernetes: extra pods that a rolling update may create (maxSurge)"`
	Unavailable kube.Amount   `default:"25%" help:"with kubernetes: replicas that may be missing during a rolling update"`
	Stateful    string        `default:"no" choices:"no ordered parallel" help:"with kubernetes: the pods keep their names and disks (StatefulSet); ordered: they start and stop one after the other"`
	Partition   int           `default:"0" min:"0" help:"with stateful: a rolling update skips pods whose index is below this number; it updates the highest index first"`
	Disruption  kube.Amount   `default:"100%" help:"with kubernetes: replicas that may be missing while machines are drained (PodDisruptionBudget)"`
	Scale       scale         `default:"none" help:"with kubernetes: the autoscaler's range of pods and CPU target, such as 2-10 at 50%; the target is relative to the setting request"`
	Request     int           `default:"1000" min:"1" help:"with kubernetes: CPU time that a pod asks for, in thousandths of a core"`
	Starts      time.Duration `default:"3s" min:"0s" help:"with kubernetes: time until a new pod runs: it is scheduled, its image is pulled, and its program starts"`

	Readiness   podspec.Probe `default:"cluster" help:"with kubernetes: readiness probe, such as http every 5s failures 2, or none"`
	Liveness    podspec.Probe `default:"none" help:"with kubernetes: probe whose failure restarts a pod, such as http after 20s timeout 3s"`
	Startup     podspec.Probe `default:"none" help:"with kubernetes: probe that must pass before the others begin, such as tcp failures 30"`
	WarmUp      time.Duration `default:"0s" min:"0s" help:"with kubernetes: time for which a program refuses connections after each start"`
	MinReady    time.Duration `default:"0s" min:"0s" help:"with kubernetes: time for which a new pod must be ready before a rollout goes on"`
	PreStop     time.Duration `default:"0s" min:"0s" help:"with kubernetes: how long a deleted pod keeps serving before it gets SIGTERM"`
	GracePeriod time.Duration `default:"30s" min:"0s" help:"with kubernetes: time for pre-stop and drain, after which a pod is killed"`

	CPULimit    podspec.CPU     `default:"none" help:"CPU time at which a replica is throttled, such as 250m or 2"`
	Memory      podspec.Memory  `default:"none" help:"with memory-limit: memory that a pod uses, such as 100Mi + 2Mi per request"`
	MemoryLimit podspec.Bytes   `default:"none" help:"with kubernetes: memory at which a pod is killed, such as 256Mi"`
	ScaleUp     podspec.Scaling `default:"cluster" help:"with scale: how fast pods are added, such as 4 per 1m or 50% per 1m; or never"`
	ScaleDown   podspec.Scaling `default:"cluster" help:"with scale: how fast pods are removed, such as 1 per 1m after 5m; or never"`

	Drain time.Duration `default:"1s" min:"0s" help:"how long a replica keeps serving after SIGTERM, while its callers switch to other replicas; 0s: it stops at once"`
}

// proxy returns the setting proxy. A store has none.
func (s *settings) proxy() proxy { return cmp.Or(proxy(s.Proxy), noProxy) }

// storeSettings are those of a store, besides the knobs of its system.
type storeSettings struct {
	Replicas int           `default:"3" min:"1" max:"100" help:"number of servers"`
	Timeout  time.Duration `default:"250ms" min:"1ms" help:"how long a caller waits for a read or a write"`
	Pieces   int           `default:"100" min:"1" help:"stock of each key; the request named take removes one piece, and fails when none is left"`
}

// unlimited is the count "any".
const unlimited = -1

// count is a number of requests, or "any".
type count int

// UnmarshalText reads "any" or a whole number.
func (c *count) UnmarshalText(text []byte) error {
	n, err := strconv.ParseUint(string(text), 10, 31)
	if *c = count(n); string(text) == "any" {
		*c, err = unlimited, nil
	}
	if err != nil {
		return fmt.Errorf("%q, expected a whole number or any", text)
	}
	return nil
}

// percent is a share, or 0 for "none".
type percent float64

// UnmarshalText reads a text such as 10%, or "none".
func (s *percent) UnmarshalText(text []byte) error {
	if *s = 0; string(text) == "none" {
		return nil
	}
	digits, ok := strings.CutSuffix(string(text), "%")
	x, err := strconv.ParseFloat(digits, 64)
	if err != nil || !ok || !(x > 0 && x <= 10_000) {
		return fmt.Errorf("%q, expected a percentage such as 10%%, or none", text)
	}
	*s = percent(x / 100)
	return nil
}

// trip is the rule by which a circuit breaker opens.
type trip policy.Trip

// UnmarshalText reads a share such as 50%, a number such as "6 in a row", or "none".
func (t *trip) UnmarshalText(text []byte) error {
	*t = trip{}
	if number, ok := strings.CutSuffix(string(text), " in a row"); ok {
		n, err := strconv.ParseUint(number, 10, 16)
		if err != nil || n == 0 {
			return fmt.Errorf("%q, expected a number such as 6 in a row", text)
		}
		t.InRow = int(n)
		return nil
	}
	var share percent
	if err := share.UnmarshalText(text); err != nil {
		return fmt.Errorf("%q, expected a percentage such as 50%%, 6 in a row, or none", text)
	}
	t.Share = float64(share)
	return nil
}

// scale has the limits and the target of an autoscaler. If most is 0, there is no autoscaler.
type scale struct{ least, most, target int }

// UnmarshalText reads a text such as 2-10 at 50%, or none.
func (s *scale) UnmarshalText(text []byte) error {
	*s = scale{}
	if string(text) == "none" {
		return nil
	}
	var rest string
	n, _ := fmt.Sscanf(string(text)+" ", "%d-%d at %d%%%s", &s.least, &s.most, &s.target, &rest)
	if n != 3 || s.least < 1 || s.most < s.least || s.target < 1 {
		return fmt.Errorf("%q, expected the limits and the target of an autoscaler, such as 2-10 at 50%%, or none", text)
	}
	return nil
}

// weights are relative capacities. Those that are missing are 1.
type weights []int

// UnmarshalText reads a list such as 5,1,1.
func (w *weights) UnmarshalText(text []byte) error {
	*w = nil
	for word := range strings.SplitSeq(string(text), ",") {
		n, err := strconv.ParseUint(strings.TrimSpace(word), 10, 10)
		if err != nil {
			return fmt.Errorf("%q, expected weights such as 5,1,1", text)
		}
		*w = append(*w, int(n))
	}
	return nil
}

// rate is a rate limit.
type rate policy.Rate

// UnmarshalText reads a rate such as 400/s or 100/m, or "none".
func (r *rate) UnmarshalText(text []byte) error {
	if *r = (rate{}); string(text) == "none" {
		return nil
	}
	digits, unit, _ := strings.Cut(string(text), "/")
	n, err := strconv.ParseUint(digits, 10, 20)
	per := map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour}[unit]
	if err != nil || n == 0 || per == 0 {
		return fmt.Errorf("%q, expected a rate such as 400/s or 100/m, or none", text)
	}
	*r = rate{Requests: int(n), Per: per}
	return nil
}

var (
	serviceKnobs = kit.Knobs[settings]()
	storeKnobs   = kit.Knobs[storeSettings]()
	kubeKnobs    = kit.Knobs[kube.Config]()
)
