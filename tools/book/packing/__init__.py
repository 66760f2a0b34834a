"""Builds and tests the packages of the libraries, the programs and the book."""
