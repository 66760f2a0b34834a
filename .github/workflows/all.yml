# Runs every check on request, and every night if the repository variable NIGHTLY is `true`.
name: all
on:
  schedule: [{ cron: "43 1 * * *" }]
  workflow_dispatch:

jobs:
  test:
    if: github.event_name != 'schedule' || vars.NIGHTLY == 'true'
    runs-on: ubuntu-latest
    container: { image: "debian:12", options: --privileged --init } # as in book.yml
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix: { shard: [1, 2, 3, 4, 5, 6] }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates bzip2
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # the check `update` builds an earlier commit
      - run: git config --global --add safe.directory "$PWD"
      - run: sh tools/toolchain.sh
      - uses: actions/setup-go@v7 # without Go, the comparisons with etcd are skipped
        with: { go-version: "1.27", cache: false }
      - uses: mamba-org/setup-micromamba@v3 # the check `kubernetes` downloads its programs with it
        with: { init-shell: none }
      - run: .ci/forbid-skips ./book test --all --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: always()
        run: df -h .
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: "logs-${{ matrix.shard }}"
          path: |
            build/test/*.log
            build/test/seconds.json
