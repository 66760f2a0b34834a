// Keeps a member's term, vote, commit index and log in one file, which every change
// replaces. There is no fsync: the file must survive a killed process but no power cut,
// because each `./book own run` starts with empty members.
#pragma once

#include <cstdio>
#include <fstream>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/check.hpp"
#include "raft/memory_storage.hpp"
#include "raftpb/codec.hpp"

namespace driver {

constexpr std::size_t kMaxEntries = 100'000;  // stops an endless loop that appends

class Disk {
 public:
  /// Loads the file, if it exists. The voters have the IDs 1 to `voters`.
  Disk(std::string path, std::size_t voters) : path_(std::move(path)) {
    std::ifstream file(path_, std::ios::binary);
    const std::string bytes(std::istreambuf_iterator<char>(file), {});
    RAFT_CHECK(!raftpb::unmarshal(bytes, saved_), "the saved state can be decoded");
    raftpb::ConfState members;
    for (raftpb::NodeId id = 1; id <= voters; ++id) members.voters.push_back(id);
    storage_->setConfState(members);
    storage_->setHardState(hardState());
    storage_->append(saved_.entries);
  }

  /// Saves the hard state, and replaces the log from the first of `entries` on.
  void save(std::optional<raftpb::HardState> changed, const raftpb::Entries& entries) {
    const raftpb::HardState state = changed.value_or(hardState());
    if (state == hardState() && entries.empty()) return;
    storage_->setHardState(state);
    storage_->append(entries);
    saved_.term = state.term;
    saved_.vote = state.vote;
    saved_.commit = state.commit;
    if (!entries.empty()) saved_.entries.resize(entries.front().index - 1);
    for (const raftpb::Entry& entry : entries) saved_.entries.push_back(entry);
    RAFT_CHECK(saved_.entries.size() <= kMaxEntries,
               "the log has at most 100,000 entries");

    // A rename is atomic, so a kill leaves either the old file or the new file.
    const std::string temporary = path_ + ".tmp";
    std::ofstream file(temporary, std::ios::binary);
    file << raftpb::marshal(saved_) << std::flush;
    RAFT_CHECK(file && std::rename(temporary.c_str(), path_.c_str()) == 0,
               "the member's file can be written");
  }

  /// Returns the copy in memory from which Raft reads.
  std::shared_ptr<raft::Storage> storage() const { return storage_; }
  const raftpb::Entries& entries() const { return saved_.entries; }
  raftpb::HardState hardState() const {
    return {.term = saved_.term, .vote = saved_.vote, .commit = saved_.commit};
  }

 private:
  std::string path_;
  raftpb::Message saved_;  // a Message has all the fields that we need, and a codec
  std::shared_ptr<raft::MemoryStorage> storage_ = std::make_shared<raft::MemoryStorage>();
};

}  // namespace driver
