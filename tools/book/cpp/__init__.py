"""Writes, configures and compiles the C++ source tree of a stage."""
