"""Lint rules for the C++ code, the pages and the tools. `every_rule` runs all of them."""
