// Adapter: presents a StateMachine to the server as a server::Application.
//
// The whole state is kept in a snapshot's state file, which the server streams to the
// disk and to its peers. Format 1 of that file is the line "raftembed snapshot 1",
// followed by the bytes of the SnapshotWriter.
//
// Invariant: after a failure the state may differ from the other replicas' states, so
// the adapter applies nothing more, and lets every later snapshot fail.
//
// Tested by raftembed/adapter_test.cpp.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

#include "csp/thread_safety.hpp"
#include "raftembed/entry.hpp"
#include "raftembed/replica.hpp"
#include "server/storage/application.hpp"

namespace raftembed {

/// The server calls it as it calls any Application. Any thread may call failure().
class Adapter final : public server::Application {
 public:
  /// Receives each applied entry with the state machine's result.
  using OnApplied = std::function<void(const Entry& entry, std::string result)>;

  /// `stateMachine` must outlive the adapter, and the adapter must outlive its server.
  Adapter(StateMachine& stateMachine, OnApplied onApplied)
      : stateMachine_(stateMachine), onApplied_(std::move(onApplied)) {}

  void apply(const raftpb::Entry& entry) override;
  std::string save() const override { return {}; }
  void restore(std::string_view state) override;
  snap::WriteState saveFile() const override;
  base::Error restoreFile(const fs::File& state) override;
  std::optional<std::uint64_t> stateBytes() const override { return snapshotBytes_; }

  /// Returns the first failure and its remedy, or "" if there has been none.
  std::string failure() const;

  /// Returns whether the calling thread is in the state machine's apply(), snapshot() or
  /// restore(), where it would wait in vain for a command to be applied.
  bool isInStateMachine() const { return caller_.load() == std::this_thread::get_id(); }

 private:
  base::Error write(const StateMachine::SnapshotWriter& writer, fs::File& file) const;
  void call(const char* name, const std::function<bool()>& function) const;
  void callStateMachine(const char* name, const std::function<bool()>& function) const;
  void fail(const std::string& message) const;
  base::Error error() const;

  StateMachine& stateMachine_;
  const OnApplied onApplied_;
  mutable csp::Atomic<std::thread::id> caller_ = std::thread::id();
  mutable csp::Atomic<std::uint64_t> snapshotBytes_ = 0;  // of the newest snapshot
  // Raft's thread may discard a snapshot that is not written yet. This reference keeps
  // that thread from running the destructors of the user's data.
  mutable std::shared_ptr<StateMachine::SnapshotWriter> writer_;
  mutable csp::AnnotatedMutex lock_;
  mutable std::string failure_ RAFT_GUARDED_BY(lock_);
};

}  // namespace raftembed
