// Small data directories, written by real members, for the tests of recovery.
#pragma once

#include <gtest/gtest.h>

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "raft/confchange/entry.hpp"
#include "server/examples/alone.hpp"
#include "server/oracle/crash_oracle.hpp"
#include "server/recovery/recovery.hpp"

namespace server::recovery_test {

using oracle::diskWith;
using oracle::Files;
using oracle::filesOf;
using oracle::newest;

inline constexpr raft::NodeId kSelf = 1;
inline constexpr std::size_t kSegmentBytes = 4096;

inline std::string digestOf(std::string_view note) {
  return base::text(base::crc32c(0, note), " ");
}

// Keeps a checksum of each note, and saves them in a database file as raftetcd does.
class Digests final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override { all += digestOf(entry.data); }
  std::string save() const override { return ""; }
  void restore(std::string_view /*state*/) override { all.clear(); }
  std::string_view fileIn(std::string_view state) const override { return state; }
  snap::WriteState saveFile() const override {
    return [state = all](fs::File& file) { return file.write(0, state); };
  }
  Error restoreFile(const fs::File& file) override {
    all = *file.read(0, *file.size());
    return {};
  }

  std::string all;
};

// What a member has acknowledged to clients and peers.
struct Acknowledged {
  std::string digests = {};
  raftpb::HardState state = {};

  bool includes(const Acknowledged& older) const {
    const bool keepsVote = older.state.vote == 0 || state.vote == older.state.vote;
    return digests.starts_with(older.digests) && state.term >= older.state.term &&
           (state.term > older.state.term || keepsVote);
  }
};

struct Restart {
  Error error = {};
  Acknowledged found = {};
  raft::Index lastIndex = 0;
  std::string warnings = {};
};

// Opens the directory as Server::start does, or with Member::open if `readsAgain`.
inline Restart restart(fs::Directory& disk, bool readsAgain = false) {
  Restart result;
  const auto logger = [&](raft::Level level, const std::string& line) {
    if (level == raft::Level::Warning) result.warnings += line + "\n";
  };
  const Result<Diagnosis> found = diagnose(disk, kSelf, kSegmentBytes);
  result.error = found ? repair(disk, *found, kSegmentBytes, logger) : found.error();
  if (result.error) return result;
  Digests digests;
  const Limits limits = {.segmentSize = kSegmentBytes};
  const auto member = readsAgain ? Member::open(disk, kSelf, digests, limits)
                                 : openDiagnosed(disk, *found, kSelf, digests, limits);
  EXPECT_TRUE(member) << "the directory passed recovery but does not open: "
                      << member.error().message();
  if (!member) return {.error = member.error()};
  const auto log = member->config().storage;
  result.lastIndex = log->lastIndex();
  for (raft::Index i = member->handedOver() + 1; i <= result.lastIndex; ++i) {
    const raftpb::Entry entry = log->entries(i, i + 1, raft::kNoLimit)->front();
    if (!raft::confchange::changeIn(entry) && !entry.data.empty()) digests.apply(entry);
  }
  result.found = {digests.all, log->initialState().hardState};
  return result;
}

// The directory of an idle member.
struct Checkpoint {
  Files files;
  Acknowledged acknowledged;
};

// Runs a member and records its directory: after each step, and as every power cut after
// every change of the disk would leave it.
class History final : private snap::Aside {
 public:
  explicit History(bool alone) : isAlone(alone) {
    disk_.afterEachChange([this] { recordPowerCuts(); });
    const Limits limits = {.snapshotCount = 6,
                           .catchUpEntries = 1,
                           .segmentSize = kSegmentBytes,
                           .savesAside = true,
                           .aside = this};
    Member member = *Member::open(disk_, kSelf, digests_, limits);
    log_ = member.config().storage;
    if (isAlone) {
      lead(std::move(member));
    } else {
      follow(member);
    }
  }

  const bool isAlone;  // the only voter, or a follower in a cluster of three
  std::vector<Checkpoint> checkpoints;
  std::map<Files, Acknowledged> powerCuts;
  oracle::CrashOracle crashOracle;

 private:
  static constexpr std::size_t kSteps = 30;

  // Records fill a part of a sector or several sectors. Some contain a sector of zeros,
  // and look torn whichever bit of them changes.
  static std::string noteFor(std::size_t i) {
    if (i % 7 == 3) return base::text(i, std::string(1100, '\0'), ".");
    return base::text(i, std::string(i * i * 37 % 600, '.'));
  }

  // A snapshot's files are written at once, and its record with the next write.
  std::shared_ptr<void> begin(std::function<void()> work) override {
    work();
    return nullptr;
  }

  void lead(Member member) {
    Alone alone(std::move(member));
    EXPECT_FALSE(alone.start());
    for (std::size_t i = 0; i < kSteps; ++i) {
      EXPECT_FALSE(alone.add(noteFor(i)));
      acknowledge(digests_.all);
    }
  }

  void follow(Member& member) {
    raftpb::HardState state = {.term = 1};
    std::string written;
    const auto process = [&](raft::Ready rd) {
      rd.hardState = state;
      if (!rd.snapshot && state.commit > member.handedOver()) {
        rd.committedEntries =
            *log_->entries(member.handedOver() + 1, state.commit + 1, raft::kNoLimit);
      }
      const auto members = [](const raftpb::ConfChangeV2&) { return threeVoters(); };
      EXPECT_FALSE(member.carryOut(
          rd, [](const raftpb::Message&) {}, members));
      acknowledge(written);
    };
    raftpb::Entry first = raft::confchange::entryOf(raftpb::ConfChange{.nodeId = kSelf});
    first.term = first.index = 1;
    process({.entries = {first}});
    for (std::size_t i = 0; i < kSteps; ++i) {
      state.commit = log_->lastIndex();
      if (i % 13 == 5) {  // an election, whose winner replaces the last entry
        process({.entries = {{.term = state.term, .index = state.commit + 1}}});
        state = {.term = state.term + 1, .vote = 2, .commit = state.commit};
        process({});
      } else if (i == 14) {  // the leader sends a snapshot
        written += digestOf("entries that this member missed");
        state.commit += 20;
        process({.snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
                     .data = written,
                     .metadata = {threeVoters(), state.commit, state.term}})});
      }
      raftpb::Entries entries;
      for (std::size_t n = 1; n <= (i % 4 == 0 ? 2U : 1U); ++n) {
        entries.push_back(
            {.term = state.term, .index = state.commit + n, .data = noteFor(i + n)});
        written += digestOf(entries.back().data);
      }
      process({.entries = entries});
    }
  }

  static raftpb::ConfState threeVoters() { return {.voters = {kSelf, 2, 3}}; }

  void acknowledge(const std::string& digests) {
    acknowledged_ = {digests, log_->initialState().hardState};
    checkpoints.push_back({recordPowerCuts(), acknowledged_});
  }

  // Returns the last image, in which every write has survived.
  Files recordPowerCuts() {
    Files files;
    disk_.powerCuts([&](fs::MemoryDisk& after) {
      files = filesOf(after);
      powerCuts[files] = acknowledged_;
      crashOracle.addPowerCut(files);
    });
    return files;
  }

  fs::MemoryDisk disk_;
  Digests digests_;
  std::shared_ptr<const raft::Storage> log_;
  Acknowledged acknowledged_;
};

inline const History& historyOf(bool isAlone) {
  if (isAlone) {
    static const History lone(true);
    return lone;
  }
  static const History follower(false);
  return follower;
}

}  // namespace server::recovery_test
