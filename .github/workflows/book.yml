# Tests every push; then publishes the site from main, and attaches the packages to a release.
name: book
on:
  push: { branches: [main] }
  release: { types: [published] }
  pull_request:
  workflow_dispatch:

jobs:
  test:
    runs-on: ubuntu-latest
    # bubblewrap and setarch need the privileges, and init reaps killed programs.
    container: { image: "debian:12", options: --privileged --init }
    timeout-minutes: 150
    env: { BOOK_REPOSITORY: "${{ github.server_url }}/${{ github.repository }}" }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 } # some checks build an earlier release
      # git tells the commit only where it trusts a folder of another user.
      - run: git config --global --add safe.directory "$PWD"
      - run: sh tools/toolchain.sh
      - uses: actions/setup-go@v7 # without Go, the comparisons with etcd are skipped
        with: { go-version: "1.27", cache: false }
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/raft-step-by-step/gocache
            ~/.cache/raft-step-by-step/objects
          key: compiled-${{ github.sha }}
          restore-keys: compiled-
      - run: .ci/forbid-skips .ci/run
      - run: .ci/forbid-skips ./book test --only etcd-stack --only etcd-recovery
      - if: always()
        run: df -h .
      - run: echo BOOK_ETCD_SOURCE=required >> "$GITHUB_ENV"
      - run: ./book test --only core --only etcd-names # core now runs etcd's own test scripts
      - if: github.event_name == 'release'
        run: ./book read --no-serve --language zh && ./book pdf && ./book epub
      - if: github.event_name == 'release'
        run: ./book package --language zh --try
      - if: github.event_name == 'release'
        uses: actions/upload-artifact@v7
        with: { name: packages, path: build/packages }

  long-checks:
    name: ${{ matrix.name }}
    runs-on: ubuntu-latest
    container: { image: "debian:12", options: --privileged --init }
    timeout-minutes: 180
    env: { BOOK_REPOSITORY: "${{ github.server_url }}/${{ github.repository }}" }
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: site
            checks: >-
              --only last-build --only book --only compiler --only executed --only listings
              --only prompt --only exercises-prompt --only prompt-sessions --only prompt-terminal
              --only prompt-etcdctl --only complete-site --only webkit --only commands
          - name: pages
            checks: --only compiler --only pages
          - name: tools
            checks: >-
              --only last-build --only command-tests --only worksheet --only own-run
              --only exploration
          - name: exercises
            checks: --only exercises --only outputs --only breaks --only grading
          - name: safety
            checks: >-
              --only asan --only tsan --only optimised-build --only simulation --only power-cuts
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - run: git config --global --add safe.directory "$PWD"
      - run: sh tools/toolchain.sh
      - uses: actions/setup-go@v7
        with: { go-version: "1.27", cache: false }
      - uses: actions/cache@v6
        with:
          path: |
            ~/.cache/ccache
            ~/.cache/raft-step-by-step/gocache
            ~/.cache/raft-step-by-step/objects
          key: ${{ matrix.name }}-${{ github.sha }}
          restore-keys: ${{ matrix.name }}-
      - run: .ci/forbid-skips ./book test ${{ matrix.checks }}
      - if: always()
        run: df -h .
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "logs-${{ matrix.name }}", path: build/test/*.log, overwrite: true }

  publish:
    if: github.ref == 'refs/heads/main'
    needs: [test, long-checks]
    permissions: { contents: read, pages: write, id-token: write }
    uses: ./.github/workflows/publish.yml

  attach:
    if: github.event_name == 'release'
    needs: [test, long-checks]
    runs-on: ubuntu-latest
    permissions: { contents: write }
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TAG: ${{ github.event.release.tag_name }}
    steps:
      - uses: actions/download-artifact@v8
        with: { name: packages, path: packages }
      - run: gh release upload "$TAG" packages/* --clobber
