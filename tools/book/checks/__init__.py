"""What `./book test` runs; docs/contributing/testing.rst describes the three depths.

`registry` lists the checks, `selection` chooses those of one run, `engine` runs them, and `display`
reports the results. `outcome` defines the shared types."""
