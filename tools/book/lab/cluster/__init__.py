"""Runs real clusters on this machine, for `./book cluster`, `./book endure` and the checks."""
