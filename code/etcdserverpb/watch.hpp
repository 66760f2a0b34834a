// What a client says in a stream of watchers, and what it hears.
//
// etcd: the service Watch in api/etcdserverpb/rpc.proto, Event in api/mvccpb/kv.proto.
// Tested by watch/watchable_store_test.cpp and etcdserver/watches_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "etcdserverpb/kv.hpp"

namespace etcdserverpb {

/// What has happened to a key.
enum class EventType : std::int32_t { Put, Delete };

/// What a watcher doesn't want to hear of.
enum class FilterType : std::int32_t { NoPut, NoDelete };

/// One change of one key.
struct Event {
  EventType type = {};
  KeyValue kv = {};  ///< of a deletion: the key, and the revision
  std::optional<KeyValue> prevKv = {};

  static void fields(auto& m, auto field) {
    field(1, "type", m.type);
    field(2, "kv", m.kv);
    field(3, "prev_kv", m.prevKv);
  }
};

/// One watcher more.
struct WatchCreateRequest {
  std::string key = {};
  std::string rangeEnd = {};       ///< as in mvcc::KeyRange
  std::int64_t startRevision = 0;  ///< the first to be told of; 0: the next
  bool progressNotify = false;     ///< say now and then that nothing has happened
  std::vector<FilterType> filters = {};
  bool prevKv = false;
  std::int64_t watchId = 0;  ///< 0: choose one
  bool fragment = false;     ///< a large revision may come in pieces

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

/// One less.
struct WatchCancelRequest {
  std::int64_t watchId = 0;

  static void fields(auto& m, auto field) { field(1, "watch_id", m.watchId); }
};

/// How far have all of them come?
struct WatchProgressRequest {
  static void fields(auto&, auto) {}
};

/// One of the three.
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

/// One that says nothing else is a progress notice: all up to its revision was told.
struct WatchResponse {
  ResponseHeader header = {};
  std::int64_t watchId = 0;  ///< -1: all of the stream, or none
  bool created = false;
  bool canceled = false;
  std::int64_t compactRevision = 0;  ///< it was canceled, because its past is gone
  Text cancelReason = {};
  bool fragment = false;  ///< the next one belongs to this one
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
