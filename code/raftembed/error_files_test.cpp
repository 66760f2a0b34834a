// Tests that an error of Replica::open names the file that has caused it.
#include <gtest/gtest.h>

#include <filesystem>
#include <string>

#include "raftembed/replicas_test.hpp"

namespace raftembed::test {
namespace {

TEST_F(Replicas, AnErrorNamesItsFile) {
  const std::string lock = options(0).directory + "/lock";
  std::filesystem::create_directories(lock);
  EXPECT_THAT(open(0), HasSubstr("Is a directory (" + lock + "); check the path"));
}

}  // namespace
}  // namespace raftembed::test
