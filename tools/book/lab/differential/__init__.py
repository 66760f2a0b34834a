"""Differential testing: sends generated requests to a cluster of etcd and raftetcd, and checks that
the members' states stay equal."""
