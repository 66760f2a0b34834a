"""Trace validation: TLC checks runs of our Raft core against etcd's TLA+ specification."""
