// Streams: calls that stay open, and the one thread that serves them all.
//
// The thread sleeps until a stream has a message or can accept output again. Every 100 ms
// it checks all streams and drops those whose clients have disconnected.
//
// etcd uses goroutines for each stream, and monitorLeader in server/etcdserver/api/v3rpc
// ends the streams. Tested by etcdserver/services/leases_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "csp/thread_safety.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver {

/// A set of open streams. Any thread may call add() and wake(); only the thread that
/// calls wait() may use the other functions.
class Streams {
 public:
  using Id = std::uint64_t;  ///< The ID of a stream, which is never reused.

  /// The streams that have started, been woken or ended since the last wait().
  struct News {
    std::vector<Id> begun = {};
    std::set<Id> woken = {};  ///< Includes the streams in `begun`.
    std::vector<Id> gone = {};
  };

  explicit Streams(Service service) : service_(service) {}

  void add(grpc::CallPtr call);  ///< Takes over a call without blocking.

  /// Waits until a stream needs attention, `other` delivers a value, or 100 ms have
  /// passed. Returns nullopt if the member has stopped, which ends all streams.
  std::optional<News> wait(const csp::RecvChannel<csp::Unit>& other = {});

  /// Returns the stream's call if the stream exists and can accept output, and otherwise
  /// null. A stream that cannot accept output is woken later.
  grpc::Call* withRoom(Id id);

  /// Returns the stream's call, or null if the stream has ended or its call is lent.
  grpc::Call* find(Id id);

  /// Returns the stream's next message, starting with the call's first message.
  std::optional<std::string> receive(Id id);

  /// Returns whether the client has closed its side and all messages were received.
  bool hasSaidAll(Id id) const;

  /// Makes the next wait() report the stream as woken.
  void wake(Id id) { inbox_->notify(id); }

  /// Ends the stream with `status`. The next wait() reports the stream as gone.
  void end(Id id, const grpc::Status& status);

  /// Hands the call over, for use on another thread. Until giveBack(), the stream is not
  /// found and does not end.
  grpc::CallPtr lend(Id id) { return std::move(streams_.at(id).call); }

  /// Resumes a stream whose call was lent.
  void giveBack(Id id, grpc::CallPtr call) { streams_.at(id).call = std::move(call); }

 private:
  struct Stream {
    grpc::CallPtr call;     // null while it is lent
    bool hasBegun = false;  // the message in its Request, if any, was received
    bool isFull = false;
  };
  // Calls share it, because they may notify it after the Streams is destroyed.
  struct Inbox {
    void notify(Id id);

    const csp::Channel<csp::Unit> signal = csp::Channel<csp::Unit>::make(1, "streams");
    csp::AnnotatedMutex lock;
    std::set<Id> woken RAFT_GUARDED_BY(lock);
    std::vector<grpc::CallPtr> added RAFT_GUARDED_BY(lock);
    bool isOver RAFT_GUARDED_BY(lock) = false;
  };
  void sweep(News& news);

  const Service service_;
  const std::shared_ptr<Inbox> inbox_ = std::make_shared<Inbox>();
  std::map<Id, Stream> streams_;
  std::vector<Id> gone_;
  Id last_ = 0;
  csp::RecvChannel<csp::TimePoint> tick_ = csp::after({});
  csp::TimePoint led_ = csp::Clock::now();  // when a leader was last known
};

}  // namespace etcdserver
