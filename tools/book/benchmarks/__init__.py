"""The benchmarks: our code compared with Go and C equivalents, and the pages' size and speed."""
