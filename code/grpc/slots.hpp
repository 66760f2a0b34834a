// Slots: limits on calls and connections that keep capacity free for short calls.
//
// A watch or a waiting lock request may keep its slot for days. If such calls could take
// every slot, the put or the unlock that would end them could never start.
//
// Invariant: calls that stay open never take the last tenth of a limit.
//
// etcd has no such limits by default. Tested by grpc/slots_test.cpp.
#pragma once

#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <memory>

#include "csp/machine.hpp"

namespace grpc {

/// How long the calls of a method last, which determines their share of a limit.
enum class CallKind {
  Short,      ///< The call ends within the request timeout, and may take any slot.
  KeepAlive,  ///< The call stays open but is urgent; it may fill nine tenths of a limit.
  LongLived,  ///< The call stays open; it may fill eight tenths of a limit.
};

/// Returns the number of connections for which the process can open files. A connection
/// needs up to three. A quarter of the files, at most 1,000, is left for the log and the
/// peers.
inline std::size_t maxConnectionsByFiles() {
  const auto files = static_cast<std::size_t>(::sysconf(_SC_OPEN_MAX));
  return (files - std::min<std::size_t>(files / 4, 1000)) / 3;
}

/// Occupies one slot until its last copy is destroyed.
using Slot = std::shared_ptr<void>;

/// Counts the slots that calls which stay open occupy. Any thread may use it.
class SlotCounter {
 public:
  /// `maxSlots` includes the slots that are kept free for short calls.
  explicit SlotCounter(std::size_t maxSlots) : maxSlots_(maxSlots) {}

  /// Returns a slot, or null if calls of this kind have reached their share of the limit.
  /// The slot may outlive the counter.
  Slot take(CallKind kind) {
    const std::size_t tenths = kind == CallKind::KeepAlive ? 9 : 8;
    const std::size_t before = (*used_)++;
    Slot slot(used_.get(), [used = used_](void*) { --*used; });
    return before < maxSlots_ * tenths / 10 ? slot : nullptr;
  }

  /// Returns the number of slots that are occupied.
  std::size_t used() const { return *used_; }

 private:
  const std::size_t maxSlots_;
  const std::shared_ptr<csp::Atomic<std::size_t>> used_ =
      std::make_shared<csp::Atomic<std::size_t>>(0);
};

}  // namespace grpc
