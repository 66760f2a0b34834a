// Outbox: the queue of responses that wait to be sent on one watch stream.
//
// A progress notification guarantees that all earlier events have been sent. The
// guarantee holds because the notification is in the same queue as the events, behind
// them. The events of one watcher are merged into one response, but never across a
// response that is not an event.
//
// etcd: the channel of a watchStream, and sendFragments in
// server/etcdserver/api/v3rpc/watch.go. Tested by watch/watchable_store_test.cpp.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include "etcdserverpb/watch.hpp"
#include "watch/watcher_group.hpp"

namespace watch {

namespace pb = etcdserverpb;
/// A list of watch responses. Only the revision is set in their headers.
using Responses = std::vector<pb::WatchResponse>;

/// The size limits of a stream, in bytes. Sizes are slight overestimates of the encoding.
struct Sizes {
  /// The capacity of an outbox. The last revision that is added may exceed the capacity.
  std::size_t room = 1U << 20U;
  /// The maximum size of a response to a watcher that accepts fragments.
  std::size_t fragment = 2U << 20U;
};

/// Each event counts as this many bytes, plus its keys and values.
inline constexpr std::size_t kMinEventBytes = 64;

/// Returns the number of bytes that the events would take in an outbox.
std::size_t bytesOf(const std::vector<pb::Event>& events);

/// The queue of unsent responses of one stream.
class Outbox {
 public:
  explicit Outbox(Sizes sizes) : sizes_(sizes) {}

  /// Returns whether the outbox is below its capacity. Check this before calling add().
  bool hasRoom() const { return bytes_ < sizes_.room; }

  /// Returns the size in bytes of the responses that have not been taken.
  std::size_t bytes() const { return bytes_; }

  /// Returns the limits with which the outbox was created.
  Sizes sizes() const { return sizes_; }

  /// Queues all events of one revision for one watcher.
  void add(const Watcher& watcher, std::int64_t revision, std::vector<pb::Event> events);

  /// Records that the watcher has no further events up to `revision`, by raising the
  /// header revision of its pending response.
  void reach(const Watcher& watcher, std::int64_t revision);

  void say(pb::WatchResponse response);  ///< Queues a response that has no events.
  Responses take();                      ///< Removes and returns all responses, in order.

 private:
  struct Item {
    pb::WatchResponse response;
    bool mayBeCut = false;
  };
  void cut(pb::WatchResponse whole, Responses& out) const;

  Sizes sizes_;
  std::vector<Item> items_;
  std::map<std::int64_t, std::size_t>
      open_;  // by watcher ID, the index of the item that receives its events
  std::size_t bytes_ = 0;
};

}  // namespace watch
