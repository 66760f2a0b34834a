"""Parses C++ source text into tokens, blocks, symbols and test cases."""
