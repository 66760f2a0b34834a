"""Differential testing: sends generated requests to a cluster of etcd and raftetcd, and checks that
the members' states stay equal.

A run sends one request at a time, with no watches or network faults, and compares the members after
every 40 requests. Around a few requests, it stops a member, suspends one for 1.2 seconds, or
restarts all members. A timeout never counts as a difference.
"""
