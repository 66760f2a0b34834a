// raftkv's state machine: a map from keys to values.
//
// Each log entry holds a request ID and a batch of changes. Every member applies the
// changes, and the member that proposed the entry uses the ID to respond to its clients.
//
// Tested by kv/store_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "csp/thread_safety.hpp"
#include "rafthttp/format.hpp"
#include "server/driver/waits.hpp"
#include "server/storage/application.hpp"

namespace kv {

/// A change of one key.
struct Change {
  std::string key = {};
  std::optional<std::string> value = {};  ///< The new value; none deletes the key.

  bool operator==(const Change&) const = default;
};

/// The content of one log entry: changes that are applied atomically, in this order.
struct Request {
  std::uint64_t id = 0;  ///< Comes from server::RequestIds.
  std::vector<Change> changes = {};

  /// Returns the data of a log entry in the given format.
  std::string encode(unsigned format = 1) const;
  /// Parses the data of a log entry, and returns nothing if it is not a request.
  static std::optional<Request> decode(std::string_view data);

  bool operator==(const Request&) const = default;
};

/// The keys and values. Any thread may call the const functions.
class Store final : public server::Application {
 public:
  /// Returns the value of `key`, or nothing if the key does not exist.
  std::optional<std::string> get(const std::string& key) const;

  /// Returns at most `maxKeys` keys that begin with `prefix`, in order. If `after` is not
  /// empty, only greater keys are returned.
  std::vector<std::string> keys(const std::string& prefix, const std::string& after,
                                std::size_t maxKeys) const;

  /// The size of the store.
  struct Size {
    std::uint64_t keys = 0;
    std::uint64_t bytes = 0;  ///< The total length of all keys and values.
  };
  Size size() const;  ///< Returns the current size.

  void apply(const raftpb::Entry& entry) override;
  std::string save() const override;
  void restore(std::string_view state) override;
  std::optional<std::uint64_t> stateHash() const override;
  unsigned newestFormat() const override { return rafthttp::kNewestFormat; }

  server::Waits applied;  ///< Notifies the proposer of each request that is applied.

 private:
  void set(const std::string& key, std::optional<std::string> value) RAFT_REQUIRES(lock_);

  mutable csp::AnnotatedMutex lock_;
  std::map<std::string, std::string> values_ RAFT_GUARDED_BY(lock_);
  std::uint64_t hash_ RAFT_GUARDED_BY(lock_) = 0;   // the sum of all pairs' hashes
  std::uint64_t bytes_ RAFT_GUARDED_BY(lock_) = 0;  // of all pairs
};

}  // namespace kv
