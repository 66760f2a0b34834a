// Defines the function that every stub calls. CMake includes this header before each
// source file of your tree.
#pragma once

#include <cstdio>
#include <cstdlib>

// A stub does not use its parameters or helpers, so these warnings are disabled.
#pragma GCC diagnostic ignored "-Wunused-parameter"
#pragma GCC diagnostic ignored "-Wunused-function"
#pragma GCC diagnostic ignored "-Wunused-variable"
#ifdef __clang__
#pragma GCC diagnostic ignored "-Wunused-private-field"
#pragma GCC diagnostic ignored "-Wunused-const-variable"
#endif

/// Prints the name of the function that is not written yet, and aborts.
[[noreturn]] inline void yoursToWrite(const char* chapter, const char* name) {
  std::fprintf(stderr, "yours to write: %s, %s\n", chapter, name);
  std::abort();
}
