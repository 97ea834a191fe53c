# Copy this file to .github/workflows/nightly.yaml in your repository, and list your scenarios.
# Every night, it runs seeds that no earlier night had. If some fail, it shrinks one failure of each
# cause, and pushes them as tests to a branch of their own.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: write # to push the branch

jobs:
  sweep:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      ORRERY: orrery # for a system of your own: go run ./lock/cmd
      SCENARIOS: shop.yaml store.yaml
      SEEDS: 1000
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: go install github.com/orrery-sim/orrery/cmd/orrery@latest # this leaves your go.mod alone

      - name: Run new seeds
        run: |
          first=$((GITHUB_RUN_NUMBER * SEEDS))
          failed=0
          for scenario in $SCENARIOS; do
            $ORRERY sweep "$scenario" --seeds "$first-$((first + SEEDS - 1))" --save || failed=1
          done
          exit "$failed"

      - name: Keep the failures
        if: failure()
        run: |
          git add -- '*testdata/fail/*.yaml'
          git switch --create "failures-$GITHUB_RUN_NUMBER"
          git -c user.name=orrery -c user.email=orrery@localhost commit --message "Add failures of night $GITHUB_RUN_NUMBER"
          git push origin HEAD
