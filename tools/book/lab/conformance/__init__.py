"""Compares our Raft core with etcd's on generated interaction tests.

`scenarios` generates tests from a seed, `peers` builds both implementations, and `players` runs the
tests on them. `compare` finds the first difference and shrinks the test, and `comparison` combines
these steps. `faults` adds faults to the tests.
"""
