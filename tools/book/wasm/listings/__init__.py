"""Builds the packs with which a page runs a chapter's tests on the reader's edits.

`book.listings.offer` says what each chapter offers, and the page's scripts are in
tools/site/play/js/listings. The headers here adapt the tests to a page.

A page differs from a native run in these ways:
- Part I's tests run under the explorer, in schedules without a preemption. Later parts omit, and
  name, the test files that need threads, protobuf or LMDB, or that include an editable file.
- A page cannot fork, so a death test runs once more for each EXPECT_DEATH. Its words must match.
- pack.py patches `Result` in every object, to report a failed result's error before the abort.
- Every abort is the same trap, so traps.js takes the cause from the last line of output.
- A warning is not an error, and headers are read-only.
- `long` and `size_t` have 32 bits, and exceptions are disabled in code/node too. If a failing edit
  adds one of them, the result mentions the difference.
"""
