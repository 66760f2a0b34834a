# Grades this assignment on every push. Each run's summary page shows the points.
name: grade
on: [push, workflow_dispatch]
permissions: { contents: read }

jobs:
  grade:
    runs-on: ubuntu-latest
    container: { image: "debian:12", options: --privileged }  # so that answers run in a sandbox
    timeout-minutes: 60
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v7
        with: { path: handed-in/sheet }
      - uses: actions/checkout@v7
        with: { repository: "@BOOK@", ref: "@COMMIT@", path: book }
      - run: sh book/tools/toolchain.sh
      - uses: actions/cache@v6
        with:
          path: book/build
          key: "@COMMIT@-${{ hashFiles('handed-in/sheet/course.toml') }}"
      - run: >-
          book/book grade --submissions handed-in --course handed-in/sheet/course.toml
          --format github
