"""Utilities that all commands share: paths, subprocesses, terminal output and tables."""
