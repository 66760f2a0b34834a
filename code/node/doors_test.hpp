// A test fixture for a node without an event loop. The node's callers run on their own
// threads, and the test takes the role of the loop.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "csp/wait_until.hpp"
#include "node/node.hpp"

namespace node::test {

inline raftpb::Message proposal(std::string data) {
  raftpb::Message m{.type = raftpb::MessageType::MsgProp};
  m.entries.push_back({.data = std::move(data)});
  return m;
}

/// Returns the error's message, or "nil" if there is no error.
inline std::string words(base::Error error) {
  return error ? error.message() : "nil";
}

/// The result of a call that runs on its own thread. The thread is detached, so the test
/// continues even if the call never returns.
class Answer {
 public:
  Answer() = default;

  template <class Call>
  explicit Answer(Call call) : state_(std::make_shared<State>()) {
    csp::Thread([state = state_, call = std::move(call)] {
      state->error = call();
      state->isThere.store(true);
    }).detach();
  }

  /// Waits briefly, and returns whether the call has returned.
  bool hasCome() const {
    return csp::soon([this] { return state_->isThere.load(); });
  }

  base::Error get() const {
    csp::waitUntil([this] { return state_->isThere.load(); });
    return state_->error;
  }

 private:
  struct State {
    base::Error error;
    csp::Atomic<bool> isThere = false;
  };
  std::shared_ptr<State> state_;
};

/// A node and its channels, without an event loop.
struct AtTheDoors {
  template <class Call>
  Answer call(Call f) {
    return Answer([node = node, f] { return f(*node); });
  }
  Answer propose(csp::Context ctx, std::string data = "color=blue") {
    return call([ctx, data](Node& n) { return n.propose(ctx, data); });
  }
  Answer step(csp::Context ctx, raftpb::Message m) {
    return call([ctx, m](Node& n) { return n.step(ctx, m); });
  }
  static bool returned(const Answer& answer) { return answer.hasCome(); }

  Doors doors;
  std::shared_ptr<Node> node = std::make_shared<Node>(doors);
  csp::Context forever = csp::background();
};

}  // namespace node::test
