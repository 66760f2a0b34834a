"""Runs concurrent tests in every thread interleaving, replays one interleaving, and measures which
planted bugs the tests detect."""
