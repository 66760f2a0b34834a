// A running node for a scene, with its loop as one lane of the picture.
#pragma once

#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include "csp/wait_until.hpp"
#include "doors.hpp"
#include "node/alone_test.hpp"

namespace scenes {

/// Describes the work of a Ready, briefly enough for an arrow's label.
inline std::string describe(const raft::Ready& rd) {
  std::string text;
  const auto add = [&text](const std::string& part) {
    text += (text.empty() ? "" : "; ") + part;
  };
  const bool voted = rd.hardState && rd.mustSync && rd.entries.empty();
  if (voted) add("write term " + std::to_string(rd.hardState->term) + " and vote");
  if (!rd.entries.empty()) add("write " + describe(rd.entries));
  if (!rd.committedEntries.empty()) add("apply " + describe(rd.committedEntries));
  return "Ready: " + text;
}

/// Wraps the node of a scene, and records each call to it.
class RunningNode {
 public:
  explicit RunningNode(Recorder& recorder) : recorder_(recorder) {
    describeTheNode(recorder);
    recorder.describe<raft::ReadyPtr>(
        [](const raft::ReadyPtr& rd) { return describe(*rd); });
  }

  /// Lists all channels of the node, for a diagram that shows where the loop waits.
  void listAllDoors() {
    listTheFrontDoor(recorder_, alone_.doors);
    recorder_.channel(alone_.doors.readyc);
    recorder_.channel(alone_.doors.advancec);
    recorder_.channel(alone_.doors.tickc);
    recorder_.channel(alone_.doors.status);
    recorder_.channel(alone_.doors.stop);
  }

  void start(raft::Logger logger) {
    alone_.start({.id = 1, .logger = std::move(logger)});
  }

  /// Starts the node and makes it an idle leader, without recording those steps. The
  /// diagram begins while the loop is waiting.
  void startAsLeader() {
    recorder_.openAfter("loop", Kind::Woken, "tickc");
    start([](raft::Level, const std::string&) {});
    alone_.becomeLeader();
    settle();
    alone_.node->tick();  // starts the recording; the leader sends nothing
    settle();
  }

  void campaign() {
    recorder_.call("campaign()");
    std::ignore = alone_.node->campaign(csp::background());
  }
  void propose(const std::string& data) {
    recorder_.call("propose(" + data + ")");
    recorder_.returns(describe(alone_.node->propose(csp::background(), data)));
  }
  void tick() {
    recorder_.call("tick()");
    alone_.node->tick();
  }
  // Waits until the loop offers a Ready, and receives it.
  void takeReady() {
    csp::waitUntil([this] { return doors().readyc.waitingSenders() == 1; });
    recorder_.call("ready().recv()");
    alone_.take();
  }
  // Waits until the loop is receiving on advancec, and calls advance().
  void advance() {
    csp::waitUntil([this] { return doors().advancec.waitingReceivers() == 1; });
    recorder_.call("advance()");
    alone_.node->advance();
  }

  const node::Doors& doors() const { return alone_.doors; }

 private:
  // Runs the other threads until the loop blocks.
  static void settle() {
    while (explore::scheduler().runOthers()) continue;
  }

  Recorder& recorder_;
  node::test::Alone alone_;
};

}  // namespace scenes
