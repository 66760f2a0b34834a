// The ending of the chapter performance: the model of group commit, with two costs from
// chapters/measured/profile.txt, beside the latencies that were measured there.
#include <gtest/gtest.h>

#include <iomanip>
#include <map>
#include <sstream>

#include "rafttest/load_model.hpp"
#include "story.hpp"

namespace story {
namespace {

using rafttest::Micros;

std::string millis(Micros time) {
  std::ostringstream out;
  out << std::fixed << std::setprecision(1) << static_cast<double>(time) / 1000 << " ms";
  return out.str();
}

void compare(int clients, Micros modelled, Micros measured) {
  say("clients: ", clients, ", model: ", millis(modelled),
      ", measured: ", millis(measured));
  EXPECT_LE(modelled, measured);
  EXPECT_GE(modelled, measured * 7 / 10);
}

TEST(Example, TwoCosts) {
  const rafttest::LogModel model{.syncTime = 1080 - 61, .putTime = 61};
  const std::map<int, Micros> measured{{1, 1080},  {4, 1740},     {16, 2790},
                                       {64, 6460}, {256, 18'310}, {1024, 65'160}};
  for (const auto& [clients, latency] : measured) {
    const auto report = rafttest::runClosedLoop(model, clients, 0, 2'000'000);
    compare(clients, report.latencies.percentile(500), latency);
  }
}

}  // namespace
}  // namespace story
