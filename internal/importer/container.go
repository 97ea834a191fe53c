package importer

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/importer/podspec"
)

type container struct {
	Name, Image   string
	Command, Args []string
	Env           []containerVariable
	EnvFrom       []struct {
		Prefix    string
		ConfigMap struct {
			Name     string
			Optional noEffect
		} `yaml:"configMapRef"`
	} `yaml:"envFrom"`
	Resources struct {
		Requests struct{ CPU yaml.Node }
		Limits   struct{ CPU, Memory yaml.Node }
	}
	Readiness *containerProbe `yaml:"readinessProbe"`
	Liveness  *containerProbe `yaml:"livenessProbe"`
	Startup   *containerProbe `yaml:"startupProbe"`
	Lifecycle struct {
		PreStop struct {
			Sleep struct{ Seconds int }
			Exec  struct{ Command []string }
		} `yaml:"preStop"`
	}

	Ports, Stdin, TTY noEffect
	Pull              noEffect `yaml:"imagePullPolicy"`
	Security          noEffect `yaml:"securityContext"`
	Mounts            noEffect `yaml:"volumeMounts"`
	Folder            noEffect `yaml:"workingDir"`
	MessagePath       noEffect `yaml:"terminationMessagePath"`
	MessagePolicy     noEffect `yaml:"terminationMessagePolicy"`
}

type containerVariable struct {
	Name, Value string
	From        struct {
		ConfigMap struct {
			Name, Key string
			Optional  noEffect
		} `yaml:"configMapKeyRef"`
		Field    noEffect `yaml:"fieldRef"`
		Resource noEffect `yaml:"resourceFieldRef"`
	} `yaml:"valueFrom"`
}

type containerProbe struct {
	HTTP      noEffect  `yaml:"httpGet"` // a program has one health check, whatever its path
	GRPC      noEffect  `yaml:"grpc"`
	TCP       yaml.Node `yaml:"tcpSocket"`
	Exec      yaml.Node
	After     int `yaml:"initialDelaySeconds"`
	Every     int `yaml:"periodSeconds"`
	Timeout   int `yaml:"timeoutSeconds"`
	Failures  int `yaml:"failureThreshold"`
	Successes int `yaml:"successThreshold"`
}

const defaultContainer = "kubectl.kubernetes.io/default-container"

var sidecars = regexp.MustCompile(`proxy|sidecar|envoy|^fluent|^filebeat$|^promtail$|^vault|reloader`)

// mainContainer returns the index and the image of the container that serves: the one with a name, or the first that does
// not look like a sidecar.
func mainContainer(names, images []string, name string) (index int, image string) {
	if len(names) == 0 {
		return 0, ""
	}
	index = slices.Index(names, name)
	for i := 0; index < 0 && i < len(names); i++ {
		if !sidecars.MatchString(names[i]) && !sidecars.MatchString(imageName(images[i])) && !isTelemetry(names[i], images[i]) {
			index = i
		}
	}
	return max(0, index), images[max(0, index)]
}

// readPod reads the containers of a pod. Of all but the main one, only the addresses and the requested CPU time count.
func (d *draft) readPod(u *unit, n *yaml.Node, main int) error {
	var pod podSpec
	if err := d.decode(n, &pod, "pod"); err != nil {
		return err
	}
	u.account = cmp.Or(pod.Account, pod.OldAccount)
	for _, c := range pod.Init {
		d.leave(c.Line, "the init container %s of %s", yamlText(&c, "name"), u.name)
	}
	requested := podspec.CPU(0)
	for i := range pod.Containers {
		at, c := &pod.Containers[i], new(container)
		if err := d.readContainer(u, at, c, i == main); err != nil {
			return err
		}
		request := d.cpu(&c.Resources.Requests.CPU)
		if !isGiven(&c.Resources.Requests.CPU) { // then Kubernetes takes the limit
			request = d.cpu(&c.Resources.Limits.CPU)
		}
		requested, u.lacksRequest = requested+request, u.lacksRequest || request == 0
		if i == main || !isTelemetry(c.Name, c.Image) {
			d.environments = append(d.environments, func() { d.environmentOf(u, c) })
		}
	}
	for _, v := range pod.Volumes {
		d.environments = append(d.environments, func() { d.mount(u, v.ConfigMap.Name) })
	}
	if u.is != "" {
		d.omitForStore(n, "terminationGracePeriodSeconds")
		return nil
	}
	if u.request = requested; requested > 0 {
		u.set("request", strconv.Itoa(int(requested)), "")
	}
	if pod.Grace != nil && inSeconds(*pod.Grace) != podspec.DefaultGrace {
		u.set("grace-period", podspec.Time(inSeconds(*pod.Grace)), "")
	}
	return nil
}

func (d *draft) readContainer(u *unit, n *yaml.Node, c *container, isMain bool) error {
	if !isMain {
		d.leave(n.Line, "the sidecar %s of %s: its work, probes and limits", yamlText(n, "name"), u.name)
		return n.Decode(c)
	}
	if err := d.decode(n, c, "container"); err != nil {
		return err
	}
	if u.is != "" {
		d.omitForStore(n, "resources", "readinessProbe", "livenessProbe", "startupProbe", "lifecycle")
		return nil
	}
	d.readProbes(u, c)
	d.readPreStop(u, c, yamlfile.Field(n, "lifecycle"))
	d.readLimits(u, c)
	return nil
}

// yamlText returns the text in a field of a mapping, or "".
func yamlText(n *yaml.Node, key string) string {
	if value := yamlfile.Field(n, key); value != nil {
		return value.Value
	}
	return ""
}

// inSeconds returns a time of a manifest, within what a setting allows.
func inSeconds(n int) time.Duration {
	return time.Duration(min(max(n, 0), int(podspec.Longest/time.Second))) * time.Second
}

// probe returns a probe with the defaults of Kubernetes, which also replace a 0.
func (d *draft) probe(given *containerProbe) podspec.Probe {
	if given == nil {
		return podspec.Probe{Kind: podspec.NoProbe}
	}
	const most = 1 << 20
	p := podspec.DefaultProbe
	p.After, p.Every, p.Timeout = inSeconds(given.After), cmp.Or(inSeconds(given.Every), p.Every), cmp.Or(inSeconds(given.Timeout), p.Timeout)
	p.Failures = cmp.Or(min(max(given.Failures, 0), most), p.Failures)
	p.Successes = cmp.Or(min(max(given.Successes, 0), most), p.Successes)
	if isGiven(&given.TCP) {
		p.Kind = podspec.TCP
	}
	if isGiven(&given.Exec) {
		d.omit(given.Exec.Line, "the command of a probe: here the probe is a request to the program")
	}
	return p
}

// readProbes adds the probes. A delay that holds back requests is taken as the time that the program needs to start.
func (d *draft) readProbes(u *unit, c *container) {
	startup, readiness, liveness := d.probe(c.Startup), d.probe(c.Readiness), d.probe(c.Liveness)
	for i, p := range []podspec.Probe{startup, readiness, liveness} {
		if p.Runs() {
			u.set([]string{"startup", "readiness", "liveness"}[i], p.String(), "")
		}
	}
	warmUp := readiness.After
	if startup.Runs() {
		warmUp = startup.After
	} else if liveness.Runs() {
		warmUp = min(warmUp, liveness.After) // a guess must not kill the pod
	}
	if warmUp > 0 {
		u.set("warm-up", podspec.Time(warmUp), "a guess: the program listens when its first probe begins")
	}
	if delay := max(startup.After, readiness.After); delay > 0 || readiness.Successes > 1 {
		u.startTime = delay + startup.Every + time.Duration(min(readiness.Successes, 100))*readiness.Every
	}
}

var (
	sleepCommand = regexp.MustCompile(`(?:^|[\s/;&])sleep (\d{1,6})s?(?:$|[\s;&])`)
	onlySleeps   = regexp.MustCompile(`^(\S*sh -c )?\S*sleep \d+s?;?$`)
)

// readPreStop adds the time for which a preStop hook sleeps.
func (d *draft) readPreStop(u *unit, c *container, at *yaml.Node) {
	hook := c.Lifecycle.PreStop
	sleeps := hook.Sleep.Seconds
	command := strings.Join(strings.Fields(strings.Join(hook.Exec.Command, " ")), " ")
	if m := sleepCommand.FindStringSubmatch(command); m != nil {
		sleeps, _ = strconv.Atoi(m[1]) // these are six digits at most
	}
	if command != "" && (sleeps == 0 || !onlySleeps.MatchString(command)) {
		d.leave(at.Line, "what the preStop hook of %s does besides sleeping", u.name)
	}
	if sleeps > 0 {
		u.set("pre-stop", podspec.Time(inSeconds(sleeps)), "")
	}
}

func (d *draft) readLimits(u *unit, c *container) {
	if limit := d.cpu(&c.Resources.Limits.CPU); limit > 0 {
		u.limitCPU(limit)
		const leastQuota = 10 // MinQuotaPeriod in pkg/kubelet/cm/helpers_linux.go
		if limit < leastQuota {
			d.leave(c.Resources.Limits.CPU.Line, "that a kubelet raises the CPU limit of %s to 10m", u.name)
		}
	}
	var limit podspec.Bytes
	if at := &c.Resources.Limits.Memory; isGiven(at) && limit.UnmarshalText([]byte(at.Value)) != nil {
		d.omit(at.Line, "a memory limit that is no quantity such as 256Mi")
	} else if limit > 0 {
		u.set("memory-limit", limit.String(), "")
		d.omit(at.Line, "the use of memory: without the setting memory, no pod reaches its memory-limit")
	}
}

// limitCPU adds a limit of CPU time, and enough cores to use it.
func (u *unit) limitCPU(limit podspec.CPU) {
	if cores := (int(limit) + 999) / 1000; cores > 1 {
		u.set("cores", strconv.Itoa(cores), "")
	}
	const guessedLoad = 10 // requests per second, of 1 ms each
	why := ""
	if limit <= guessedLoad {
		why = "too little for the guessed load and CPU time"
	}
	u.set("cpu-limit", limit.String(), why)
}

// cpu returns a quantity of CPU time, or 0.
func (d *draft) cpu(n *yaml.Node) (c podspec.CPU) {
	if isGiven(n) && c.UnmarshalText([]byte(n.Value)) != nil {
		d.omit(n.Line, "CPU time that is no quantity such as 250m")
	}
	return c
}

// mount looks for the names of other services in the files of a ConfigMap. Such files are full of other addresses, so
// those that lead nowhere are not reported.
func (d *draft) mount(u *unit, name string) {
	if name == "" || u.is != "" {
		return
	}
	m := d.findConfigMap(name, u.namespace)
	if m == nil {
		d.left = append(d.left, printable("the files of the ConfigMap "+name+" that "+u.name+" mounts, which no file has"))
		return
	}
	first := len(u.addresses)
	for _, key := range slices.Sorted(maps.Keys(m.data)) {
		u.findAddresses("", m.data[key], address{why: "a mounted ConfigMap"})
	}
	for j := range u.addresses[first:] {
		u.addresses[first+j].sure = false
	}
	if !m.used {
		m.used = true
		d.omitAt(m.at, "all but the addresses in a mounted ConfigMap")
	}
}
