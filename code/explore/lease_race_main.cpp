// Forces the failing schedule of the lease model on real threads, for ThreadSanitizer.
// The chapter on thread interleavings runs both modes, and its output is compared.
#include <atomic>
#include <cstdio>
#include <string_view>
#include <thread>

#include "explore/lease_model.hpp"

namespace {

// Relaxed operations do not synchronize threads, so ThreadSanitizer sees only the
// synchronization of the model itself.
std::atomic<int> phase = 0;

void enterPhase(int next) {
  phase.store(next, std::memory_order_relaxed);
}

void awaitPhase(int wanted) {
  while (phase.load(std::memory_order_relaxed) != wanted) std::this_thread::yield();
}

template <class Ttl>
void forceTheRace() {
  explore::LeaseModel<std::atomic<bool>, Ttl> model;
  std::thread readyLoop([&] {
    awaitPhase(1);
    model.demote();
    enterPhase(2);
  });
  const auto ttl = model.naiveTimeToLive([] {
    enterPhase(1);
    awaitPhase(2);
  });
  readyLoop.join();
  std::printf("TTL %lld\n", static_cast<long long>(ttl.value_or(-1)));
}

}  // namespace

int main(int argc, char** argv) {
  const std::string_view type = argc == 2 ? argv[1] : "";
  if (type == "atomic") {
    forceTheRace<std::atomic<explore::Seconds>>();
  } else if (type == "plain") {
    forceTheRace<explore::Seconds>();
  } else {
    std::fputs("usage: lease_race atomic|plain   (the type of the lease's TTL)\n",
               stderr);
    return 2;
  }
}
