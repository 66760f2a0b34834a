// Four impatient readers: your tests go here.
#include <gtest/gtest.h>

#include "server/driver/reads.hpp"

namespace {

// A client that reads: `has` says whether it was allowed to.
struct Client {
  explicit Client(server::Reads& reads) {
    reads.add([this] { has = true; });
  }
  bool has = false;
};
