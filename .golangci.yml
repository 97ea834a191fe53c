# .ci/lint applies these rules to the files that are newer than release 35ea562.
version: "2"
linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable: [errorlint, lll, nolintlint, unconvert]
  settings:
    errcheck:
      exclude-functions:
        - (*github.com/orrery-sim/orrery/faults.parser).fail # it has recorded the error, and returns it only for a hint
    lll:
      line-length: 140
    nolintlint:
      require-explanation: true
      require-specific: true
  exclusions:
    presets:
      - std-error-handling # printing and cleaning up; the command line checks its output in one place
issues:
  max-issues-per-linter: 0
  max-same-issues: 0
