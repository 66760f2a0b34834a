// The WebAssembly bridge of the page *Break it*: the normal bridge plus two functions. It
// is built from a copy of the sources into which all bugs are injected.
//
// Tested by tools/site/play/tests/broken.test.mjs.
#include "bridge.cpp"
#include "planted.hpp"

/// Selects the bug; 0 selects none.
EXPORT(plant) void plant(int number) {
  planted = number;
}

/// Returns the output of the directives that ran before a node aborted during `play`.
EXPORT(remains) void remains() {
  told.push_back(described(playing, ""));
  out = allPlayed("");
}
