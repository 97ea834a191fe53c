//go:build !js

package cmd

import (
	"errors"

	"github.com/spf13/cobra"
)

func (p program) importCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "import FILE...",
		Short: "draft a scenario from traces, or Kubernetes, Compose, nginx or Envoy files",
		Long: `Print a scenario file for the application that other files describe: Kubernetes manifests,
a Compose file, nginx.conf, a configuration of Envoy, or traces as JSON of Jaeger, OTLP or
Zipkin. A folder stands for the files in it and below it, and - for standard input.

Traces give the calls, the times and the load. Configurations give replicas and policies, but
rarely say who calls whom, and never how long work takes. Comments in the draft
say what is a guess, and what was left out. "run" also takes these files directly.`,
		Example: p.examples(
			example{"import k8s/ > shop.yaml", "draft, to be edited"},
			example{"import traces.json.gz k8s/", "with recorded calls and times"},
			example{"import - < rendered.yaml", "the output of helm template or kubectl kustomize"},
			example{"run deployment.yaml", "run it as it is"},
		),
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			text, err := p.systems.Import(args...)
			if err == nil && text == nil {
				err = errors.New("none of these files describes services, expected traces, Kubernetes manifests, a Compose file, " +
					"nginx.conf, or a configuration of Envoy")
			}
			if err == nil {
				_, err = c.OutOrStdout().Write(text)
			}
			return err
		},
	}
}
