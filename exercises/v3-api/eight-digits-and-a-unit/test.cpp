// Parse the grpc-timeout header: valid and malformed values.
#include <gtest/gtest.h>

#include "grpc/framing.hpp"

namespace {

using namespace std::chrono_literals;
using grpc::timeoutOf;

TEST(Timeout, HasSixUnits) {
  EXPECT_TRUE(timeoutOf("500m") == 500ms) << "500m is half a second";
  EXPECT_TRUE(timeoutOf("2M") == 2min) << "a capital M means minutes";
  EXPECT_TRUE(timeoutOf("1H") == timeoutOf("3600S")) << "an hour has 3,600 seconds";
  EXPECT_TRUE(timeoutOf("7u") == 7us && timeoutOf("7n") == 7ns)
      << "u means microseconds, and n means nanoseconds";
}

// INV-API-3
TEST(Timeout, IsAYearAtMost) {
  for (const char* tooLong : {"99999999H", "99999999M", "31536001S"}) {
    EXPECT_TRUE(timeoutOf(tooLong) == 365 * 24h)
        << tooLong << " must be limited to 365 days, without an overflow";
  }
}

// INV-API-3
TEST(Timeout, RejectsMalformedValues) {
  for (const char* malformed : {"", "m", "5", "5s", "-5m", "5.5m", "123456789n"}) {
    EXPECT_FALSE(timeoutOf(malformed).has_value())
        << '"' << malformed << "\" is not a timeout";
  }
}

}  // namespace
