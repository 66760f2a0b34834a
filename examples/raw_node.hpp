// A node for Cluster<> that processes Readies, and the rows that draw its state.
// This header compiles at every stage from READY on.
#pragma once

#include "cluster.hpp"
#include "raft/rawnode.hpp"

namespace story {

using raft::RawNode;
using raft::Ready;

// Diagrams show two private fields of RawNode. C++ allows an explicit instantiation to
// name private members, so the book's code needs no accessors for the stories.
raft::Raft& coreOf(RawNode& node);
const std::vector<Message>& stepsOnAdvanceOf(const RawNode& node);

template <auto core, auto steps>
struct RawNodeFields {
  friend raft::Raft& coreOf(RawNode& node) { return node.*core; }
  friend const std::vector<Message>& stepsOnAdvanceOf(const RawNode& node) {
    return node.*steps;
  }
};
template struct RawNodeFields<&RawNode::raft_, &RawNode::stepsOnAdvance_>;

/// A RawNode with its disk and its application.
struct Node {
  Node(const raft::Config& settings, std::shared_ptr<raft::MemoryStorage> disk)
      : storage(std::move(disk)),
        config(raft::test::Machine::withStorage(settings, storage)),
        raw(config) {}
  Node(const Node&) = delete;

  /// Persists a Ready. This is a template because only later stages have snapshots.
  void save(const std::same_as<Ready> auto& rd) {
    if constexpr (requires { rd.snapshot; }) {
      if (rd.snapshot) {
        EXPECT_FALSE(storage->applySnapshot(*rd.snapshot));
      }
    }
    if (!rd.entries.empty()) storage->append(rd.entries);
    if (rd.hardState) storage->setHardState(*rd.hardState);
  }

  /// Saves, applies and advances one Ready. The caller sends its messages.
  Ready process() {
    const Ready rd = raw.ready();
    save(rd);
    if (apply) apply(rd);
    raw.advance(rd);
    return rd;
  }

  /// Processes Readies until none is left, and returns their messages.
  std::vector<Message> write() {
    std::vector<Message> out;
    for (base::LoopLimit limit(raft::test::kReadiesEnd); raw.hasReady(); ++limit) {
      const Ready rd = process();
      out.insert(out.end(), rd.messages.begin(), rd.messages.end());
    }
    return out;
  }

  /// Crashes the node, and starts it from its disk and `config`.
  void restart() { raw = RawNode(config); }

  std::shared_ptr<raft::MemoryStorage> storage;
  raft::Config config;
  RawNode raw;
  raft::Raft& raft = coreOf(raw);
  /// If set, runs before each advance, for example to apply membership changes.
  std::function<void(const Ready&)> apply;
};

/// Returns a node's log with its whole unstable part hatched, even during a write.
inline Row logRow(raft::Raft& raft) {
  Row row = nodeRow(raft);
  const auto& log = raft.raftLog();
  for (Index i = log.unstable().offset(); i <= log.lastIndex(); ++i) {
    row.cells.at(i - row.from).look = "waiting";
  }
  return row;
}

/// Returns the entries in a storage, underlined up to the saved commit index.
inline Row diskRow(const std::string& label, const raft::Storage& disk) {
  Row row{.label = label, .from = disk.firstIndex()};
  for (Index i = row.from; i <= disk.lastIndex(); ++i) {
    row.cells.push_back({.term = *disk.term(i)});
  }
  const Index commit = disk.initialState().hardState.commit;
  if (commit >= row.from) row.commit = commit;
  return row;
}

/// Returns a Ready's entries, with brackets on those to write and on those to apply.
inline Row readyRow(const std::string& label, const Ready& rd) {
  Row row{.label = label, .isEvent = true};
  const auto add = [&row](const auto& entries, const char* action, auto& marks) {
    if (entries.empty()) return;
    if (row.cells.empty()) row.from = entries.front().index;
    row.cells.resize(entries.back().index - row.from + 1);
    for (const auto& e : entries) row.cells.at(e.index - row.from).term = e.term;
    marks.push_back(
        {.from = entries.front().index, .to = entries.back().index, .text = action});
  };
  add(rd.committedEntries, "apply", row.below);
  add(rd.entries, "write", row.below);
  return row;
}

}  // namespace story
