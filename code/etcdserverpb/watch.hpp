// The requests and responses of a watch stream.
//
// etcd: the service Watch in api/etcdserverpb/rpc.proto, Event in api/mvccpb/kv.proto.
// Tested by watch/watchable_store_test.cpp and etcdserver/services/watches_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// The kind of change that an Event reports.
enum class EventType : std::int32_t { Put, Delete };

/// A kind of event that a watcher filters out.
enum class FilterType : std::int32_t { NoPut, NoDelete };

/// One change of one key.
struct Event {
  EventType type = {};
  KeyValue kv = {};  ///< For a deletion, only the key and the revision are set.
  std::optional<KeyValue> prevKv = {};

  static void fields(auto& m, auto field) {
    field(1, "type", m.type);
    field(2, "kv", m.kv);
    field(3, "prev_kv", m.prevKv);
  }
};

/// A request to create a watcher on the stream.
struct WatchCreateRequest {
  std::string key = {};
  std::string rangeEnd = {};       ///< The end of the range; see mvcc::KeyRange.
  std::int64_t startRevision = 0;  ///< The first revision to report; 0 means the next.
  bool progressNotify = false;     ///< Requests periodic progress notifications.
  std::vector<FilterType> filters = {};
  bool prevKv = false;
  std::int64_t watchId = 0;  ///< The watcher's ID; 0 lets the server choose.
  bool fragment = false;     ///< Allows a large revision to span several responses.

  static void fields(auto& m, auto field) {
    field(1, "key", m.key);
    field(2, "range_end", m.rangeEnd);
    field(3, "start_revision", m.startRevision);
    field(4, "progress_notify", m.progressNotify);
    field(5, "filters", m.filters);
    field(6, "prev_kv", m.prevKv);
    field(7, "watch_id", m.watchId);
    field(8, "fragment", m.fragment);
  }
};

/// A request to cancel a watcher.
struct WatchCancelRequest {
  std::int64_t watchId = 0;

  static void fields(auto& m, auto field) { field(1, "watch_id", m.watchId); }
};

/// A request for a progress notification that covers all watchers of the stream.
struct WatchProgressRequest {
  static void fields(auto&, auto) {}
};

/// A message from the client of a watch stream: a create, cancel or progress request.
struct WatchRequest {
  std::variant<std::monostate, WatchCreateRequest, WatchCancelRequest,
               WatchProgressRequest>
      request = {};

  static void fields(auto& m, auto field) {
    field(1, "create_request", oneOf<WatchCreateRequest>(m.request));
    field(2, "cancel_request", oneOf<WatchCancelRequest>(m.request));
    field(3, "progress_request", oneOf<WatchProgressRequest>(m.request));
  }
};

/// A message from the server of a watch stream. A response without events or flags is a
/// progress notification: all events up to the header's revision have been sent.
struct WatchResponse {
  ResponseHeader header = {};
  std::int64_t watchId = 0;  ///< The watcher's ID; -1 means all watchers, or none.
  bool created = false;
  bool canceled = false;
  std::int64_t compactRevision = 0;  ///< Set if a compaction cancelled the watcher.
  Text cancelReason = {};
  bool fragment = false;  ///< Whether the next response continues this response.
  std::vector<Event> events = {};

  static void fields(auto& m, auto field) {
    field(1, "header", m.header);
    field(2, "watch_id", m.watchId);
    field(3, "created", m.created);
    field(4, "canceled", m.canceled);
    field(5, "compact_revision", m.compactRevision);
    field(6, "cancel_reason", m.cancelReason);
    field(7, "fragment", m.fragment);
    field(11, "events", m.events);
  }
};

}  // namespace etcdserverpb
