"""Builds and runs the programs and scenario files behind the diagrams, and draws their traces."""
