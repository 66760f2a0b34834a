"""Builds and starts raftcheck, whose sources are in tools/raftcheck."""
