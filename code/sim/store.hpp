// Store: what the members of a simulated cluster agree about, whichever of the two it is
// that users run: raftkv's, or etcd's with its database file.
//
// Tested by sim/process_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "backend/backend.hpp"
#include "kv/store.hpp"

namespace sim {

/// Of one member.
class Store {
 public:
  explicit Store(bool isEtcds) : isEtcds_(isEtcds) {}

  server::Application& application();  ///< for the member

  /// The entry of the proposal with this number: a write of one key.
  std::string entryOf(std::uint64_t number, const std::string& key,
                      const std::string& value) const;

  /// Now and then there is another entry to propose instead: a compaction.
  std::optional<std::string> chore(std::uint64_t number);

  /// What this returns says whether that entry has been applied here.
  std::function<bool()> waitFor(std::uint64_t number);

  std::optional<std::string> get(const std::string& key);  ///< as it is here
  std::optional<std::uint64_t> stateHash() const;          ///< see server::Application

 private:
  const bool isEtcds_;
  kv::Store ours_;
  backend::Backend etcds_;
};

}  // namespace sim
