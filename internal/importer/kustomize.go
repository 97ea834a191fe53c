package importer

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// This file builds kustomizations on the parsed files, so that reports keep their lines. Kustomize's own library imports
// package plugin, which would keep the linker from dropping unused code in every program that imports Orrery.

// kustomization has the fields of a kustomization.yaml that are applied.
type kustomization struct {
	APIVersion noEffect `yaml:"apiVersion"`
	Kind       noEffect
	Metadata   noEffect
	Resources  []yaml.Node
	Bases      []yaml.Node
	Components []yaml.Node

	Patches        []patch
	MergePatches   []yaml.Node `yaml:"patchesStrategicMerge"`
	JSONPatches    []patch     `yaml:"patchesJson6902"`
	ConfigMaps     []generator `yaml:"configMapGenerator"`
	Secrets        noEffect    `yaml:"secretGenerator"`
	GeneratorRules noEffect    `yaml:"generatorOptions"`

	Namespace    string
	NamePrefix   string            `yaml:"namePrefix"`
	NameSuffix   string            `yaml:"nameSuffix"`
	CommonLabels map[string]string `yaml:"commonLabels"`
	Labels       []struct {
		Pairs     map[string]string
		Selectors bool `yaml:"includeSelectors"`
		Templates bool `yaml:"includeTemplates"`
	}
	Replicas []struct {
		Name  string
		Count yaml.Node
	}
	Images []struct {
		Name    string
		NewName string   `yaml:"newName"`
		NewTag  noEffect `yaml:"newTag"`
		Digest  noEffect
	}
}

// generator is an entry of configMapGenerator.
type generator struct {
	Name, Namespace, Behavior string
	Literals, Files, Envs     []string
	Env                       string
	Options                   noEffect
}

// manifest is an object of a kustomization.
type manifest struct {
	path    string
	root    *yaml.Node
	formers []string // its names before prefixes and suffixes, by which patches still find it
}

func (m *manifest) kind() string { return textAt(m.root, "kind") }
func (m *manifest) name() string { return textAt(m.root, "metadata", "name") }

func (m *manifest) isNamed(name string) bool {
	return m.name() == name || slices.Contains(m.formers, name)
}

// overlay is a kustomization that is being built.
type overlay struct {
	*draft
	path      string
	manifests []*manifest
	folders   []string // its own, and those that it includes
}

// kustomizationIn returns the kustomization of a folder, or "".
func (d *draft) kustomizationIn(folder string) string {
	for _, name := range []string{"kustomization.yaml", "kustomization.yml", "Kustomization"} {
		if _, err := fs.Stat(d.disk, filepath.Join(folder, name)); err == nil {
			return filepath.Join(folder, name)
		}
	}
	return ""
}

// readKustomizations reads the kustomizations that no other includes. Of overlays with a common base, it reads the first.
func (d *draft) readKustomizations() error {
	var all []*overlay
	for _, path := range d.kustomizations {
		o := &overlay{draft: d.scratch(), path: path}
		if err := o.build(nil); err == nil {
			all = append(all, o)
		} else if d.isNamed(path) {
			return err
		} else {
			d.leaveError(err)
		}
	}
	var taken []string
	for _, o := range all {
		switch {
		case slices.ContainsFunc(all, func(other *overlay) bool { return other != o && slices.Contains(other.folders, o.folders[0]) }):
		case slices.ContainsFunc(o.folders, func(folder string) bool { return slices.Contains(taken, folder) }) && !d.isNamed(o.path):
			d.left = append(d.left, printable(filepath.Dir(o.path)+": another overlay of the same base; name this folder to read it instead"))
		default:
			taken = append(taken, o.folders...)
			if err := d.addOverlay(o); err != nil {
				return err
			}
		}
	}
	return nil
}

// isNamed reports whether the user has named a file or its folder.
func (d *draft) isNamed(path string) bool {
	return slices.ContainsFunc(d.named, func(named string) bool {
		return d.disk.identify(named) == d.disk.identify(path) || d.disk.identify(named) == d.disk.identify(filepath.Dir(path))
	})
}

// scratch returns a draft that collects the reports of an overlay, which may not be used.
func (d *draft) scratch() *draft { return &draft{disk: d.disk, others: map[string]*other{}} }

func (d *draft) addOverlay(o *overlay) error {
	d.left = append(d.left, o.leftOut()...)
	for _, m := range o.manifests {
		if err := d.readWith(m.path, func() error { return explain(d.document(m.path, m.root)) }); err != nil {
			return err
		}
	}
	return nil
}

// build adds the resources of the kustomization, and changes all manifests in the order of Kustomize
// (api/internal/target/kusttarget_configplugin.go). Above lists the folders whose kustomizations have led here.
func (o *overlay) build(above []string) error {
	folder := o.disk.identify(filepath.Dir(o.path))
	if slices.Contains(above, folder) {
		return fmt.Errorf("%s: its kustomization includes itself", filepath.Dir(o.path))
	}
	above, o.folders = append(slices.Clip(above), folder), append(o.folders, folder)
	documents, err := o.objects(o.path)
	if err != nil || len(documents) == 0 {
		return err
	}
	var k kustomization
	o.file = printable(o.path)
	if err := o.decode(documents[0], &k, ""); err != nil {
		return fmt.Errorf("%s%w", o.path, explain(err))
	}
	for _, resource := range slices.Concat(k.Resources, k.Bases) {
		if err := o.include(&resource, nil, above); err != nil {
			return err
		}
	}
	for _, g := range k.ConfigMaps {
		o.generate(g, yamlfile.Key(documents[0], "configMapGenerator").Line)
	}
	for _, component := range k.Components {
		earlier := o.manifests
		o.manifests = nil
		if err := o.include(&component, earlier, above); err != nil {
			return err
		}
	}
	return o.transform(&k, documents[0].Line)
}

func (o *overlay) objects(path string) ([]*yaml.Node, error) {
	text, err := o.text(path)
	if err != nil {
		return nil, err
	}
	return yamlfile.Objects(path, text)
}

func (o *overlay) beside(name string) string { return filepath.Join(filepath.Dir(o.path), name) }

// report leaves out something of this kustomization.
func (o *overlay) report(line int, what string) {
	text := fmt.Sprintf("%s:%d: %s; for all of it: kubectl kustomize %s | orrery import -", o.path, line, what, filepath.Dir(o.path))
	o.left = append(o.left, printable(text))
}

// include adds a file or a folder. A component gets the manifests so far, and changes them too.
func (o *overlay) include(name *yaml.Node, given []*manifest, above []string) error {
	const most = 10_000 // a folder can include another twice, which does the same, and so on
	if len(o.manifests)+len(o.folders) > most {
		return fmt.Errorf("%s:%d: more than %d resources", o.path, name.Line, most)
	}
	path := o.beside(name.Value)
	info, err := fs.Stat(o.disk, path)
	if err != nil || info.IsDir() && o.kustomizationIn(path) == "" {
		o.manifests = append(o.manifests, given...)
		o.report(name.Line, "a resource that is remote or missing")
		return nil
	}
	if info.IsDir() {
		inner := &overlay{draft: o.draft, path: o.kustomizationIn(path), manifests: given, folders: o.folders}
		err := inner.build(above)
		o.manifests, o.folders = append(o.manifests, inner.manifests...), inner.folders
		return err
	}
	objects, err := o.objects(path)
	o.manifests = append(o.manifests, given...)
	for _, root := range objects {
		o.manifests = append(o.manifests, &manifest{path: path, root: root})
	}
	return err
}

// generate adds a ConfigMap, or changes an earlier one. Its name gets no hash.
func (o *overlay) generate(g generator, line int) {
	o.file = printable(o.path)
	read := func(file string) string {
		text, err := o.text(o.beside(file))
		if err != nil { // files with variables are often kept out of git
			o.leave(line, "the content of %s, which is missing or is no text", file)
		}
		return string(text)
	}
	lines := slices.Clone(g.Literals)
	for _, file := range append(g.Envs, g.Env) {
		if file != "" {
			lines = append(lines, strings.Split(read(file), "\n")...)
		}
	}
	data := &yaml.Node{Kind: yaml.MappingNode, Line: line}
	for _, text := range lines {
		if key, value, ok := strings.Cut(strings.TrimSpace(text), "="); ok && !strings.HasPrefix(key, "#") {
			setAt(data, scalar(strings.Trim(value, `"'`)), key)
		}
	}
	for _, entry := range g.Files {
		key, file, hasKey := strings.Cut(entry, "=")
		if !hasKey {
			key, file = filepath.Base(entry), entry
		}
		setAt(data, scalar(read(file)), key)
	}
	i := slices.IndexFunc(o.manifests, func(m *manifest) bool { return m.kind() == "ConfigMap" && m.isNamed(g.Name) })
	switch {
	case i >= 0 && g.Behavior == "merge":
		setAt(o.manifests[i].root, merge(nodeAt(o.manifests[i].root, "data"), data, ""), "data")
	case i >= 0 && g.Behavior == "replace":
		setAt(o.manifests[i].root, data, "data")
	default:
		root := &yaml.Node{Kind: yaml.MappingNode, Line: line}
		setAt(root, scalar("v1"), "apiVersion")
		setAt(root, scalar("ConfigMap"), "kind")
		setAt(root, scalar(g.Name), "metadata", "name")
		setAt(root, scalar(g.Namespace), "metadata", "namespace")
		setAt(root, data, "data")
		o.manifests = append(o.manifests, &manifest{path: o.path, root: root})
	}
}

func (o *overlay) transform(k *kustomization, line int) error {
	var patches []patch
	for _, n := range k.MergePatches {
		if strings.Contains(n.Value, "\n") {
			patches = append(patches, patch{Patch: n})
		} else {
			patches = append(patches, patch{Path: n})
		}
	}
	if err := o.applyAll(append(patches, k.Patches...)); err != nil {
		return err
	}
	o.rename(k.NamePrefix, k.NameSuffix)
	for _, m := range o.manifests {
		if k.Namespace != "" {
			setAt(m.root, scalar(k.Namespace), "metadata", "namespace")
		}
		for _, l := range k.Labels {
			m.label(l.Pairs, l.Templates || l.Selectors, l.Selectors)
		}
		m.label(k.CommonLabels, true, true)
	}
	if err := o.applyAll(k.JSONPatches); err != nil {
		return err
	}
	for _, r := range k.Replicas {
		i := slices.IndexFunc(o.manifests, func(m *manifest) bool { return m.isNamed(r.Name) && nodeAt(m.root, "spec", "template") != nil })
		if i < 0 {
			o.report(cmp.Or(r.Count.Line, line), "the replicas of a workload that no file has")
			continue
		}
		setAt(o.manifests[i].root, &r.Count, "spec", "replicas")
	}
	for _, image := range k.Images {
		o.eachValue("image", func(n *yaml.Node) {
			if image.NewName != "" && (n.Value == image.Name || strings.HasPrefix(n.Value, image.Name+":")) {
				n.Value = image.NewName
			}
		})
	}
	return nil
}

// references lists the keys below which a name refers to an object, by the kind of the object.
var references = map[string][]string{
	"ConfigMap":      {"configMapRef.name", "configMapKeyRef.name", "configMap.name"},
	"Service":        {"service.name", "serviceName"},
	"ServiceAccount": {"serviceAccountName"},
	"Deployment":     {"scaleTargetRef.name"},
	"StatefulSet":    {"scaleTargetRef.name"},
}

// rename gives all names a prefix and a suffix, also where objects refer to each other. As in Kustomize, addresses in
// variables stay as they are.
func (o *overlay) rename(prefix, suffix string) {
	if prefix+suffix == "" {
		return
	}
	renamed := map[*yaml.Node]bool{}
	for _, m := range o.manifests {
		name := m.name()
		m.formers = append(m.formers, name)
		setAt(m.root, scalar(prefix+name+suffix), "metadata", "name")
		for _, path := range references[m.kind()] {
			o.eachValue(path, func(n *yaml.Node) {
				if n.Value == name && !renamed[n] {
					n.Value, renamed[n] = prefix+name+suffix, true
				}
			})
		}
	}
}

// eachValue visits the values at the end of a path such as configMapRef.name, at any depth of all manifests.
func (o *overlay) eachValue(path string, visit func(*yaml.Node)) {
	keys := strings.Split(path, ".")
	var walk func(n *yaml.Node)
	walk = func(n *yaml.Node) {
		if value := nodeAt(n, keys...); value != nil {
			visit(value)
		}
		for _, child := range n.Content {
			walk(child)
		}
	}
	for _, m := range o.manifests {
		walk(m.root)
	}
}

// label adds labels to an object, and perhaps to its pods and selectors.
func (m *manifest) label(labels map[string]string, templates, selectors bool) {
	paths := [][]string{{"metadata", "labels"}}
	if templates && nodeAt(m.root, "spec", "template") != nil {
		paths = append(paths, []string{"spec", "template", "metadata", "labels"})
	}
	if selectors && nodeAt(m.root, "spec", "selector", "matchLabels") != nil {
		paths = append(paths, []string{"spec", "selector", "matchLabels"})
	} else if selectors && m.kind() == "Service" {
		paths = append(paths, []string{"spec", "selector"})
	}
	for _, path := range paths {
		for _, key := range slices.Sorted(maps.Keys(labels)) {
			setAt(m.root, scalar(labels[key]), append(slices.Clip(path), key)...)
		}
	}
}
