"""What pages run: the pure core in WebAssembly (core), and a compiler with the parts of exercises
(compiler, parts, packs, objects, archive). Scripts with npm packages become one file (bundle).
The package `listings` lets a reader edit and run the listings of a chapter."""
