// Returns the root of the source tree. CMake defines BOOK_ROOT only for this file, so
// that moving the tree recompiles no other file.
#include "rafttest/testdata_test.hpp"

namespace rafttest {

std::filesystem::path root() {
  return BOOK_ROOT;
}

}  // namespace rafttest
