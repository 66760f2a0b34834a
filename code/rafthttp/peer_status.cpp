// Logs one line for each change of status. Tested by rafthttp/peer_test.cpp.
#include "rafthttp/peer_status.hpp"

#include <utility>

#include "base/text.hpp"

namespace rafthttp {
namespace {

constexpr int kIntroduction = 40;  // failures; about 2 s of retries on two streams

}  // namespace

void PeerStatus::activate() {
  const csp::MutexLock lock(lock_);
  reasons_.clear();
  unknown_ = 0;
  if (std::exchange(isActive_, true)) return;
#if STAGE >= LEASE
  since_ = csp::Clock::now();
#endif
  logger_(raft::Level::Info, base::text("peer ", raft::hex(peer_), " became active"));
}

void PeerStatus::deactivate(Error reason) {
  const csp::MutexLock lock(lock_);
  isActive_ = false;
  if (reason == base::Errc::Canceled) return;  // this member closed the connection
  const bool isBeginning =
      reason == Errc::MemberNotFound || reason == Errc::UnexpectedStatus;
  if (isBeginning && ++unknown_ < kIntroduction) return;
  if (!reasons_.insert(reason).second) return;
  logger_(raft::Level::Warning,
          base::text("peer ", raft::hex(peer_), " became inactive: ", reason.message()));
}

bool PeerStatus::isActive() const {
  const csp::MutexLock lock(lock_);
  return isActive_;
}

#if STAGE >= LEASE
bool PeerStatus::isActiveSince(csp::Clock::time_point then) const {
  const csp::MutexLock lock(lock_);
  return isActive_ && since_ <= then;
}

#endif
}  // namespace rafthttp
