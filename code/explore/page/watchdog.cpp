// The watchdog in a browser. After a WebAssembly trap, JavaScript calls programCrashed.
// An endless loop is not detected here: the page terminates the whole program instead.
// Tested by tools/site/pages_test/exercises.mjs.
#include "explore/watchdog.hpp"

#include "explore/scheduler.hpp"

extern "C" [[clang::export_name("programCrashed")]] void programCrashed() {
  explore::scheduler().fail("the program crashes");
}

namespace explore {

Watchdog::Watchdog() = default;
Watchdog::~Watchdog() = default;

}  // namespace explore
