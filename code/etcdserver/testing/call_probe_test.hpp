// Parts for tests that call one service directly: a call that the test controls, a store
// that is not replicated, and a collector for the member's log lines.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver::test {

// The test's side of a ProbedCall. Set the fields before a service receives the call.
struct CallProbe {
  // Waits until the call is destroyed. Returns "ok", the error message, "postponed", or
  // "dropped" if the call has received no response.
  std::string result() const {
    std::string all;
    while (const auto each = results.recv()) all += *each;
    return all.empty() ? "dropped" : all;
  }
  // Returns the next message, or an empty message if none has been sent.
  template <class Response>
  Response next() const {
    return messages.size() == 0 ? Response() : *pb::unmarshal<Response>(*messages.recv());
  }

  std::function<bool()> isOver = [] { return false; };
  std::function<bool()> postpone = [] { return false; };
  std::function<void()> onRestart = [] {};
  std::size_t maxResponseBytes = SIZE_MAX;
  bool hasRoom = true;
  std::optional<std::string> incoming;  // the client's next message
  std::shared_ptr<void> held;
  const csp::Channel<std::string> results = csp::Channel<std::string>::make(4);
  const csp::Channel<std::string> messages = csp::Channel<std::string>::make(16);
};

using CallProbePtr = std::shared_ptr<CallProbe>;

class ProbedCall final : public grpc::Call {
 public:
  // `age` is the time since the call has arrived.
  ProbedCall(CallProbePtr probe, grpc::Request request, csp::Duration age = {})
      : probe_(std::move(probe)), request_(std::move(request)) {
    request_.came = csp::Clock::now() - age;
  }
  ~ProbedCall() override { probe_->results.close(); }

  const grpc::Request& request() const override { return request_; }
  void answer(std::string_view message) override {
    send(message);
    end({});
  }
  void end(Status status) override {
    probe_->results.send(status == Status() ? "ok" : status.message);
  }
  bool send(std::string_view message) override {
    probe_->messages.send(std::string(message));
    return true;
  }
  bool isOver() const override { return probe_->isOver(); }
  bool postpone() override {
    if (!probe_->postpone()) return false;
    probe_->results.send("postponed");
    return true;
  }
  std::size_t maxResponseBytes() const override { return probe_->maxResponseBytes; }
  void holdUntilSent(const std::shared_ptr<void>& held) override { probe_->held = held; }
  void restartTimeout() override {
    probe_->onRestart();
    request_.came = csp::Clock::now();
  }
  std::optional<std::string> receive() override {
    return std::exchange(probe_->incoming, {});
  }
  bool hasSaidAll() const override { return !probe_->incoming; }
  bool hasRoom() override { return probe_->hasRoom; }
  void wakeWith(const std::function<void()>& wake) override { wake(); }

 private:
  const CallProbePtr probe_;
  grpc::Request request_;
};

inline CallProbePtr newCallProbe() {
  return std::make_shared<CallProbe>();
}

inline grpc::CallPtr probedCall(const CallProbePtr& probe, grpc::Request request,
                                csp::Duration age = {}) {
  return std::make_unique<ProbedCall>(probe, std::move(request), age);
}

// A store to which the test applies entries itself.
struct UnreplicatedStore {
  apply::Outcome run(pb::InternalRaftRequest entry) {
    entry.header.id = ++index;
    const auto applied = backend.applied.add(index);
    backend.apply({.term = 1, .index = index, .data = pb::marshal(entry)});
    return *applied.recv();
  }
  pb::Response write(pb::Request request) {
    apply::Outcome outcome = run({.request = std::move(request)});
    EXPECT_FALSE(outcome.refusal) << outcome.refusal.message();
    return std::move(outcome.response);
  }

  backend::Backend backend;
  raft::Index index = 0;
};

// Starts a compaction that continues only when the test calls compactSlice().
inline void startStalledCompaction(backend::Backend& store) {
  store.read([](apply::State& state) {
    state.kv.deferRemoval(true);
    EXPECT_FALSE(state.kv.compact(state.kv.currentRev()));
  });
}

// Collects the log lines of a member, which must be destroyed before this object.
class CollectedLines {
 public:
  raft::Logger logger() {
    return [this](raft::Level, const std::string& line) {
      const csp::MutexLock locked(lock_);
      lines_ += line + '\n';
    };
  }
  std::string text() const {
    const csp::MutexLock locked(lock_);
    return lines_;
  }

 private:
  mutable csp::AnnotatedMutex lock_;
  std::string lines_ RAFT_GUARDED_BY(lock_);
};

// Adds `peer` as the learner 9, and waits until it has reported its version.
inline void addReportingLearner(server::Server& member,
                                const server::test::FakePeer& peer) {
  ASSERT_FALSE(member.changeMembers(
      {}, raftpb::ConfChangeType::ConfChangeAddLearnerNode,
      {.id = 9, .peerUrls = {peer.url()}, .clientUrls = {peer.url()}}));
  member.confirmAllMembersAreUpdated();  // usually saves the wait for the next survey
  ASSERT_TRUE(
      eventually([&] { return member.versions().peers.at(0).reported.has_value(); }));
}

}  // namespace etcdserver::test
