# A night's bad luck: 8 machines, each with a million seeds that no night had before, and their
# totals added up. Two processors play a million in about two hours.
# It runs on request, and every night if the repository variable NIGHTLY is `true`.
name: simulate
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:

jobs:
  seeds:
    if: github.event_name != 'schedule' || vars.NIGHTLY == 'true'
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix: { part: [0, 1, 2, 3, 4, 5, 6, 7] }
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: sh tools/toolchain.sh python gcc cmake
      - run: |
          first=$(((${{ github.run_number }} * 8 + ${{ matrix.part }}) * 1000000 + 1))
          ./book simulate "$first..$((first + 999999))" --json | tee "part${{ matrix.part }}.json"
        shell: bash
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: "part${{ matrix.part }}"
          path: |
            part*.json
            build/simulation/*.txt

  total:
    if: always() && needs.seeds.result != 'skipped'
    needs: seeds
    runs-on: ubuntu-latest
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
      - run: sh tools/toolchain.sh python gcc cmake
      - uses: actions/download-artifact@v8
        with: { merge-multiple: true }
      - run: cat part*.json > all.json && ./book simulate --total all.json
