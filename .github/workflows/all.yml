# Runs every check once a night, including those that take turns in the workflow `book`.
name: all
on:
  schedule: [{ cron: "43 1 * * *" }]
  workflow_dispatch:

jobs:
  test:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4] }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 } # the check `update` builds an earlier commit
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v5 # without Go, the comparisons with etcd are skipped
        with: { go-version: stable, cache: false }
      - run: ./book test --all --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: "logs-${{ matrix.shard }}"
          path: |
            build/test/*.log
            build/test/cpu.json
