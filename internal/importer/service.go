package importer

import (
	"cmp"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"
)

type serviceSpec struct {
	Selector  map[string]string
	Type      string
	ClusterIP string   `yaml:"clusterIP"`
	Affinity  string   `yaml:"sessionAffinity"`
	Ports     noEffect // a program has one port
	Families  noEffect `yaml:"ipFamilies"`
	Family    noEffect `yaml:"ipFamilyPolicy"`
}

// service reads a Service of Kubernetes: another name for the pods that it selects.
func (d *draft) service(o *object, n *yaml.Node) error {
	s, err := readSpec[serviceSpec](d, o, n)
	if err != nil {
		return err
	}
	name := d.claim(serviceName(o.Metadata.Name), o.Metadata.Namespace)
	d.later = slices.Insert(d.later, 0, d.inFile(func() { d.findPods(s, &o.Metadata, name, n.Line) })) // others use its name
	return nil
}

// findPods finds the pods of a Service.
func (d *draft) findPods(s *serviceSpec, m *metadata, name string, line int) {
	var pods []share
	for _, u := range d.units {
		if u.selected(s.Selector) && sameNamespace(u.namespace, m.Namespace) {
			pods = append(pods, share{u, float64(u.replicas())})
		}
	}
	if len(pods) == 0 {
		if !slices.ContainsFunc(d.skippedPods, func(labels map[string]string) bool { return hasLabels(labels, s.Selector) }) {
			d.leave(line, "the Service %s: it selects no pod in these files", m.Name)
		}
		return
	}
	d.services[name] = weigh(pods)
	for _, to := range d.services[name].to {
		to.unit.part = to.part // unless other services call it
	}
	if s.ClusterIP == "None" && pods[0].unit.is == "" {
		d.omit(line, "that a Service is headless: callers follow its endpoints, and cache no addresses")
	}
	if s.Affinity == "ClientIP" {
		d.omit(line, "Service spec.sessionAffinity")
	}
	if s.Type == "LoadBalancer" || s.Type == "NodePort" {
		d.enter(d.way(name), 1, ", from outside through "+m.Name)
	}
}

type ingressSpec struct {
	Backend    backend `yaml:"defaultBackend"`
	OldBackend backend `yaml:"backend"`
	Rules      []struct {
		Host string
		HTTP struct {
			Paths []struct {
				Path    string
				Backend backend
				Type    noEffect `yaml:"pathType"`
			}
		} `yaml:"http"`
	}
	TLS   noEffect
	Class noEffect `yaml:"ingressClassName"` // each draft says that the controller is left out
}

type backend struct {
	Service struct {
		Name string
		Port noEffect
	}
	Old     string   `yaml:"serviceName"`
	OldPort noEffect `yaml:"servicePort"`
}

const (
	isCanary     = "nginx.ingress.kubernetes.io/canary"
	canaryWeight = "nginx.ingress.kubernetes.io/canary-weight"
)

// ingress reads who gets the requests from outside.
func (d *draft) ingress(o *object, n *yaml.Node) error {
	s, err := readSpec[ingressSpec](d, o, n, isCanary, canaryWeight, "kubernetes.io/ingress.class")
	if err != nil {
		return err
	}
	d.omit(n.Line, "the controller of an Ingress, with its timeouts and retries: users call the pods directly")
	d.later = append(d.later, d.inFile(func() {
		for _, rule := range s.Rules {
			for _, path := range rule.HTTP.Paths {
				d.admit(&o.Metadata, rule.Host+path.Path, path.Backend, n.Line)
			}
		}
		d.admit(&o.Metadata, "", cmp.Or(s.Backend, s.OldBackend), n.Line)
	}))
	return nil
}

// admit lets users call a path of an ingress. One for a canary release gets a part of the requests for the same path.
func (d *draft) admit(m *metadata, path string, b backend, line int) {
	service := cmp.Or(b.Service.Name, b.Old)
	if service == "" {
		return
	}
	w := d.way(d.inNamespace(serviceName(service), m.Namespace))
	if w == nil {
		d.leave(line, "the backend %s of the Ingress %s: no such pods are in the model", service, m.Name)
		return
	}
	part := 1.
	weight, err := strconv.Atoi(m.Annotations[canaryWeight])
	switch main := d.paths[path]; {
	case m.Annotations[isCanary] != "true":
		d.paths[path] = w
	case main == nil || err != nil || weight < 1 || weight > 99:
		d.leave(line, "the share of the canary %s: expected a weight from 1 to 99, and an Ingress for the same path above it", m.Name)
	default:
		part = float64(weight) / 100
		d.enter(main, 1-part, "")
	}
	d.enter(w, part, ", through the ingress "+m.Name)
}

// enter notes that users get to the units on a way, or a part of them does.
func (d *draft) enter(w *way, part float64, why string) {
	for _, s := range w.to {
		s.unit.part = float64(s.part * part)
		d.entries[s.unit.name] = cmp.Or(why, d.entries[s.unit.name])
	}
}
