// The Watch service: one thread between all watch streams and the WatchableStore.
//
// The thread empties a stream's outbox, and reads the stream's requests, only while the
// client keeps up. What it sends at one time is a slice, which is small, medium or large.
//
// Invariants:
// - Medium and large slices count as unread until their stream can accept output again.
//   Each of the two kinds has its own total, and no new slice of a kind is built while
//   its total is at the limit. Small slices never wait for memory.
// - The thread does no work that grows with the store. It lends the stream's call to a
//   worker instead, and only that stream pauses.
//
// etcd: server/etcdserver/api/v3rpc/watch.go. Tested by
// etcdserver/services/watches_test.cpp and etcdserver/services/watches_limits_test.cpp.
#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "etcdserver/rpc/pacer.hpp"
#include "etcdserver/rpc/streams.hpp"

namespace etcdserver {

/// The limits on the memory of events that clients have not read.
struct WatchLimits {
  std::size_t maxSmallSliceBytes = 16U << 10U;  ///< A larger slice is medium.
  std::size_t maxMediumSliceBytes = 8U << 20U;  ///< A larger slice is large.
  /// The limit for each of the two totals. At the same number of bytes, the gRPC server
  /// starts to close stalled connections, which frees the memory.
  std::size_t maxUnreadBytes = grpc::Limits().all;
  /// While a total is at its limit, a stream ends if its slice has been unread this long.
  std::chrono::milliseconds maxUnreadTime = grpc::Limits().patience;
};

/// Serves all watch streams of a member. Any thread may call it.
class Watches {
 public:
  explicit Watches(Service service, WatchLimits limits = {});
  ~Watches() { thread_.join(); }  ///< Joins the thread. The member must have stopped.

  /// Takes over a watch stream without blocking.
  void add(grpc::CallPtr call) { streams_.add(std::move(call)); }

 private:
  struct Totals {
    csp::Atomic<std::size_t> mediumBytes = 0;
    csp::Atomic<std::size_t> largeBytes = 0;
  };
  struct Share;  // one stream's part of the Totals, which its destructor releases
  // The part of a slice that remains to be sent.
  struct Delivery {
    static std::size_t size() { return 1; }

    Streams::Id id = 0;
    bool mayBeLarge = false;
    std::vector<std::string> messages = {};
    std::optional<watch::LargeRevision> revision = {};
    grpc::CallPtr call = {};
    std::shared_ptr<Share> share = {};
    bool needsMemory = false;  // the revision's events were too large to be built
  };

  void run();
  void serve(Streams::Id id, bool mayBeLarge = false);
  void encode(watch::Responses responses, bool isLarge, Delivery& delivery);
  void deliver(std::vector<Delivery> batch) RAFT_EXCLUDES(lock_);
  void resumeStreams() RAFT_EXCLUDES(lock_);
  void startLargeSlice();
  void endSlowStreams();
  std::size_t maxSliceBytes() const;

  const Service service_;
  const WatchLimits limits_;
  const std::shared_ptr<Totals> unread_ = std::make_shared<Totals>();
  csp::AnnotatedMutex lock_;
  std::vector<Delivery> delivered_ RAFT_GUARDED_BY(lock_);

  // Only the thread uses these fields, except that workers call Streams::wake.
  Streams streams_;
  Pacer pacer_;
  std::map<Streams::Id, std::shared_ptr<Share>> shares_;
  std::deque<Streams::Id> waitingForMemory_;
  bool isBuildingLargeSlice_ = false;
  csp::TimePoint nextSlowCheck_ = {};

  raftnet::Batcher<Delivery> largeRevisions_;
  raftnet::Batcher<Delivery> slowCalls_;
  csp::Thread thread_;
};

/// Answers RangeStream: sends a range in chunks, all read at one revision. Blocks while
/// the client is not reading.
void answerRangeStream(const Service& service, grpc::Call& call);

}  // namespace etcdserver
