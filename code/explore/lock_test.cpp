// The guarantees of Lock and Parking in every schedule.
#include "csp/lock.hpp"

#include <mutex>

#include "csp/machine.hpp"
#include "csp/parking.hpp"
#include "explore/test.hpp"

namespace {

using csp::Atomic;
using csp::Lock;
using csp::Parking;
using explore::Thread;

// A critical section that checks mutual exclusion.
class CriticalSection {
 public:
  void enter() {
    const std::lock_guard guard(lock_);
    EXPECT_EQ(inside_.exchange(1), 0) << "only one thread may hold the lock";
    inside_.exchange(0);
  }

 private:
  Lock lock_;
  Atomic<int> inside_{0};
};

EXPLORE(LockInEveryOrder, HasOneOwnerAndLosesNoWakeUp) {
  CriticalSection section;
  const auto twice = [&] {
    section.enter();
    section.enter();
  };
  const Thread other("other", twice);
  twice();
}

EXPLORE(LockInEveryOrder, HasOneOwnerAmongThree) {
  CriticalSection section;
  const Thread second("second", [&] { section.enter(); });
  const Thread third("third", [&] { section.enter(); });
  section.enter();
}

// INV-CHANNEL-3
// As in a channel, the waker holds a lock that the sleeper acquires before it destroys
// its Parking.
EXPLORE(ParkingInEveryOrder, AWakeIsNeverLostOrUsedAfterFree) {
  Lock lock;
  Parking* published = nullptr;
  const Thread sleeper("sleeper", [&] {
    Parking parking;
    {
      const std::lock_guard guard(lock);
      published = &parking;
    }
    parking.wait();
    const std::lock_guard guard(lock);
  });
  for (bool woken = false; !woken; csp::yield()) {
    const std::lock_guard guard(lock);
    if (published != nullptr) published->wake();
    woken = published != nullptr;
  }
}

}  // namespace
