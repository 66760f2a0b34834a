// Events: a member's recent messages and role changes, for observers.
//
// Only the last few hundred events are kept. Heartbeats and their responses are omitted,
// because there are twenty per second and they carry no news.
//
// Tested by server/metrics/events_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>

#include "csp/thread_safety.hpp"
#include "raft/ready.hpp"
#include "raftpb/message.hpp"

namespace server {

/// A bounded history of events. Any thread may call it.
class Events {
 public:
  /// Records a message that was sent to a peer, whether or not it arrives.
  void sent(const raftpb::Message& m) { add({.kind = "send", .message = head(m)}); }
  /// Records a message that was received from a peer.
  void received(const raftpb::Message& m) { add({.kind = "arrive", .message = head(m)}); }
  /// Records that this member has become a follower, a candidate or the leader.
  void became(raft::StateType state, raft::Term term) {
    add({.kind = "state", .message = {.term = term}, .state = state});
  }

  /// Returns a JSON array of the retained events whose number is greater than `number`.
  /// The field `at` is in microseconds since the Unix epoch.
  std::string since(std::uint64_t number) const;

 private:
  struct Event {
    const char* kind = "";
    raftpb::Message message = {};  // without its payload
    raft::StateType state = raft::StateType::StateFollower;
    std::uint64_t number = 0;
    std::int64_t at = 0;
  };

  static raftpb::Message head(const raftpb::Message& m);
  void add(Event event);

  mutable csp::AnnotatedMutex lock_;
  std::deque<Event> events_ RAFT_GUARDED_BY(lock_);
  std::uint64_t last_ RAFT_GUARDED_BY(lock_) = 0;
};

}  // namespace server
