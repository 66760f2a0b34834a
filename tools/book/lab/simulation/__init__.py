"""Runs simulated clusters under random faults, adds up the results, and shrinks the first
failure."""
