"""Starts, watches and stops members on this machine, for readers' commands and for the tests."""
