"""Derives the code of each stage: resolves guards, writes trees, indexes symbols and diffs
files."""
