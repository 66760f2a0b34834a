// Four impatient readers: your tests go here.
#include <gtest/gtest.h>

#include "server/driver/reads.hpp"

namespace {

// Adds one reader. `has` becomes true when the read may proceed.
struct Client {
  explicit Client(server::Reads& reads) {
    reads.add([this] { has = true; });
  }
  bool has = false;
};
