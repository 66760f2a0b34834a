"""Tests real clusters on this machine, for `./book endure` and the checks."""
