// tools/book/checks/executed.py puts a probe at the start of each listed function, to
// learn which tests execute the function.
#pragma once

#include <cstdio>
#include <type_traits>
#include <utility>

namespace page {

template <int number>
void announce() {
  static bool isAnnounced = false;
  if (!std::exchange(isAnnounced, true)) std::printf("executed: %d\n", number);
}

template <int number>
constexpr void probe() {
  if (!std::is_constant_evaluated()) announce<number>();
}

}  // namespace page
