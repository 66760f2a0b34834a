// The exercise's title: say which behaviour these tests check.
#include <gtest/gtest.h>

namespace {

// INV-ELECTION-2
TEST(Name, SaysWhatMustHold) {
  FAIL() << "replace this assertion, and say what was expected and what happened";
}

}  // namespace
