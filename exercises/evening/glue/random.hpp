// Random numbers that are the same with every standard library, and so in the browser.
#pragma once

#include <cstdint>

namespace evening {

struct Random {
  std::uint64_t state = 0;

  // Returns a number from `low` to `high`, both included. The generator is SplitMix64.
  int between(int low, int high) {
    if (high <= low) return low;
    std::uint64_t bits = state += 0x9e3779b97f4a7c15;
    bits = (bits ^ (bits >> 30)) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ (bits >> 27)) * 0x94d049bb133111eb;
    bits ^= bits >> 31;
    auto count = static_cast<std::uint64_t>(std::int64_t{high} - low + 1);
    return static_cast<int>(low + static_cast<std::int64_t>(bits % count));
  }
};

}  // namespace evening
