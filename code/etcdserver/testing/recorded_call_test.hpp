// A call without a connection: the test plays the client and inspects what was sent.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "csp/eventually_test.hpp"
#include "csp/thread_safety.hpp"
#include "etcdserver/rpc/service.hpp"

namespace etcdserver::test {

// The client's side of a RecordedCall. Any thread may use it.
struct Recording {
  // Everything that the server has done with the call.
  struct Seen {
    std::vector<std::string> messages = {};
    std::optional<grpc::Status> status = {};
    std::string outcome =
        {};  // "ok", the error message or "postponed", once for each end
    std::vector<std::shared_ptr<void>> held = {};
    std::deque<std::string> unreceived = {};
    std::size_t unreceivedAtFirstMessage = 0;
    std::function<void()> wake = {};
  };

  Seen seen() {
    const csp::MutexLock locked(lock);
    return state;
  }
  // Waits until the call has ended.
  grpc::Status status() {
    EXPECT_TRUE(csp::eventually([&] { return seen().status.has_value(); }));
    return seen().status.value_or(grpc::Status{grpc::Code::Unknown, "still open"});
  }
  // Waits until the call is destroyed. Returns its outcome, or "dropped" if it has none.
  std::string result() {
    EXPECT_TRUE(csp::eventually([&] { return isDestroyed.load(); }));
    const std::string outcome = seen().outcome;
    return outcome.empty() ? "dropped" : outcome;
  }
  bool receives(std::size_t messages) {
    return csp::eventually([&] { return seen().messages.size() >= messages; });
  }
  template <class Response>
  Response response(std::size_t number = 0) {
    return *pb::unmarshal<Response>(seen().messages.at(number));
  }
  // Sends `count` copies of a further message.
  void say(const std::string& message, std::size_t count = 1) {
    csp::MutexLock locked(lock);
    state.unreceived.insert(state.unreceived.end(), count, message);
    const std::function<void()> wake = state.wake;
    locked.unlock();
    if (wake) wake();
  }
  // Makes the server's timeout for the call expire before the call is served.
  void expire() { request.came -= 2 * raftnet::kRequestTimeout; }

  grpc::Request request;
  // These run first in the functions of the call. Set them before the call is served.
  std::function<void()> onIsOver = [] {};
  std::function<void()> onHasRoom = [] {};
  std::function<void()> onPostpone = [] {};
  std::function<void()> onRestartTimeout = [] {};
  csp::Atomic<bool> hasLeft = false;
  csp::Atomic<bool> hasRoom = true;
  csp::Atomic<bool> hasClosedItsSide = false;
  csp::Atomic<bool> mayBePostponed = false;
  csp::Atomic<std::size_t> maxResponseBytes = SIZE_MAX;
  csp::Atomic<std::size_t> maxMessages = SIZE_MAX;  // send() fails after this many
  csp::Atomic<int> failedSends = 0;
  csp::Atomic<int> postponements = 0;
  csp::Atomic<int> timeoutRestarts = 0;
  csp::Atomic<bool> isDestroyed = false;
  csp::AnnotatedMutex lock;
  Seen state RAFT_GUARDED_BY(lock);
};

using RecordingPtr = std::shared_ptr<Recording>;

class RecordedCall final : public grpc::Call {
 public:
  explicit RecordedCall(RecordingPtr client) : client_(std::move(client)) {}
  ~RecordedCall() override { client_->isDestroyed = true; }

  const grpc::Request& request() const override { return client_->request; }
  void answer(std::string_view message) override {
    send(message);
    end({});
  }
  void end(grpc::Status status) override {
    const csp::MutexLock locked(client_->lock);
    client_->state.outcome += status == grpc::Status() ? "ok" : status.message;
    if (!client_->state.status) client_->state.status = std::move(status);
  }
  bool send(std::string_view message) override {
    const csp::MutexLock locked(client_->lock);
    Recording::Seen& seen = client_->state;
    if (seen.messages.size() >= client_->maxMessages) {
      ++client_->failedSends;
      return false;
    }
    if (seen.messages.empty()) seen.unreceivedAtFirstMessage = seen.unreceived.size();
    seen.messages.emplace_back(message);
    return true;
  }
  bool isOver() const override {
    client_->onIsOver();
    return client_->hasLeft;
  }
  bool postpone() override {
    client_->onPostpone();
    ++client_->postponements;
    if (!client_->mayBePostponed) return false;
    const csp::MutexLock locked(client_->lock);
    client_->state.outcome += "postponed";
    return true;
  }
  std::size_t maxResponseBytes() const override { return client_->maxResponseBytes; }
  void holdUntilSent(const std::shared_ptr<void>& resource) override {
    const csp::MutexLock locked(client_->lock);
    client_->state.held.push_back(resource);
  }
  void restartTimeout() override {
    client_->onRestartTimeout();
    client_->request.came = csp::Clock::now();
    ++client_->timeoutRestarts;
  }
  std::optional<std::string> receive() override {
    const csp::MutexLock locked(client_->lock);
    std::deque<std::string>& unreceived = client_->state.unreceived;
    if (unreceived.empty()) return std::nullopt;
    std::string first = std::move(unreceived.front());
    unreceived.pop_front();
    return first;
  }
  bool hasSaidAll() const override {
    const csp::MutexLock locked(client_->lock);
    return client_->hasClosedItsSide && client_->state.unreceived.empty();
  }
  bool hasRoom() override {
    client_->onHasRoom();
    return client_->hasRoom;
  }
  void wakeWith(const std::function<void()>& wake) override {
    const csp::MutexLock locked(client_->lock);
    client_->state.wake = wake;
  }

 private:
  const RecordingPtr client_;
};

// No request can be decoded from these bytes.
inline constexpr const char* kUndecodable = "\xff";

inline RecordingPtr recordingOf(std::string message = {}, const char* method = "") {
  auto client = std::make_shared<Recording>();
  client->request = {
      .method = method, .message = std::move(message), .came = csp::Clock::now()};
  return client;
}

inline RecordingPtr expiredRecordingOf(std::string message = {},
                                       const char* method = "") {
  RecordingPtr client = recordingOf(std::move(message), method);
  client->expire();
  return client;
}

inline grpc::CallPtr recordedCall(const RecordingPtr& client) {
  return std::make_unique<RecordedCall>(client);
}

// Returns a call of `request` that arrived `age` ago.
inline grpc::CallPtr recordedCall(const RecordingPtr& client, grpc::Request request,
                                  csp::Duration age = {}) {
  client->request = std::move(request);
  client->request.came = csp::Clock::now() - age;
  return recordedCall(client);
}

}  // namespace etcdserver::test
