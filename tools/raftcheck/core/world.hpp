// One run's nodes, network, clock, disks and clients.
//
// The world executes the events that it is given and checks the rules on safety. It makes
// no choices, and it skips an event that the protocol does not allow, so every list of
// events is a fair test. It stops at the first failure. Tested by rules_test.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "raftcheck/core/check.hpp"
#include "raftcheck/core/clients.hpp"
#include "raftcheck/core/protocol.hpp"
#include "raftcheck/core/reports.hpp"
#include "raftcheck/core/step.hpp"

namespace raftcheck::core {

/// The clock stops advancing here, which leaves room for an ending below 2^31 ms.
inline constexpr Millis kMaxEventTime = 1'000'000'000;

/// A message between nodes. Its index in `World::messages()` identifies it.
struct Message {
  int origin = 0;
  int ordinal = 0;
  int from = 0;
  int to = 0;
  int forwardedFor = 0;
  std::string type = {};
  std::string body = {};
  bool wasDelivered = false;
};

/// What the last event did.
struct Effects {
  int firstMessage = 0;  ///< The event sent the messages from here to `endMessage`.
  int endMessage = 0;
  int call = -1;       ///< The call whose request the event delivered.
  int delivered = -1;  ///< The message that the event delivered.
  bool gaveResult = false;
  bool stored = false;

  int messages() const { return endMessage - firstMessage; }
};

/// How a world runs.
struct Mode {
  bool isFresh = false;      ///< Every start needs a new process.
  bool isRecorded = false;   ///< `World::recording` will be called.
  bool isMeasuring = false;  ///< The plan is incomplete; only the protocol is checked.
  /// An accident to report at its step instead of running that step again.
  const Failure* accident = nullptr;
};

/// Chooses an event's `crashAfter` once the outputs of its step are known.
using CrashChooser = std::function<int(const std::vector<Output>&)>;

/// The state of one run.
class World {
 public:
  /// Starts the nodes. `setup` gives the seed and the cluster; its events are ignored.
  World(Cluster& cluster, const Plan& plan, const Schedule& setup, Mode mode = {});

  /// Executes an event, or returns false if it is impossible. A delivery whose message
  /// does not exist takes the newest one with the same sender, receiver and type.
  bool execute(Event event, const CrashChooser& chooseCrash = {});
  /// Returns the event that delivers a message, without an id or a time.
  Event deliveryOf(int message) const;
  /// Stops a node until an event restarts it.
  void crash(int node);
  /// Moves the clock forward to `time`, unless it is already later.
  void advance(Millis time) { now_ = std::max(now_, time); }
  /// Marks the start of the ending, whose events a failure of progress does not keep.
  void beginEnding(Ending ending, unsigned minority);
  /// Ends the run with a failure, unless it has one already.
  void fail(Failure failure);
  /// Checks the clients' history, and returns the run's result.
  Outcome finish();
  /// Returns the recorded steps so far, with the calls and the failure.
  Recording recording() const;

  const Plan& plan() const { return plan_; }
  /// Returns the run's setup and the events that were executed.
  const Schedule& schedule() const { return schedule_; }
  int size() const { return schedule_.nodes; }
  Millis now() const { return now_; }
  const std::optional<Failure>& failure() const { return failure_; }
  const Statistics& statistics() const { return statistics_; }
  const Effects& effects() const { return effects_; }
  const Clients& clients() const { return clients_; }
  const Reports& reports() const { return reports_; }
  const std::vector<RecordedStep>& steps() const { return steps_; }
  /// Returns the features of the first `init_ok`.
  Features declared() const { return stepper_.declared(); }
  /// Returns whether any step ended with a state report.
  bool hasReports() const { return hasReports_; }
  /// Returns an id that no event has used.
  int nextId() const { return nextId_; }
  /// Returns the number of messages that nodes have sent to each other.
  int messageCount() const { return static_cast<int>(messages_.size()); }
  /// Returns a message by its index.
  const Message& message(int i) const { return messages_[static_cast<std::size_t>(i)]; }
  /// Returns whether the node has started and not crashed.
  bool isUp(int node) const { return member(node).isUp; }
  /// Returns the time of the tick that the node asked for.
  std::optional<Millis> wake(int node) const { return member(node).wake; }
  /// Returns whether the node has stores that a crash would discard.
  bool hasUnsynced(int node) const { return !member(node).unsynced.empty(); }
  /// Returns the node's durable data.
  const Records& records(int node) const { return member(node).records; }
  /// Returns the size of the keys and values of the node's durable data.
  std::size_t durableBytes(int node) const;

 private:
  struct Member {
    bool isUp = false;
    std::optional<Millis> wake = {};
    Records records = {};
    Records unsynced = {};
  };

  Member& member(int node) { return members_[static_cast<std::size_t>(node)]; }
  const Member& member(int node) const {
    return members_[static_cast<std::size_t>(node)];
  }

  bool start(Event& event, const CrashChooser& chooseCrash);
  bool tick(Event& event, const CrashChooser& chooseCrash);
  bool deliver(Event& event, const CrashChooser& chooseCrash);
  bool request(Event& event, const CrashChooser& chooseCrash);
  int findMessage(const Event& event) const;
  void step(Event& event, RecordedMessage input, const CrashChooser& chooseCrash);
  void apply(const Event& event, Output& output);
  void send(const Event& event, Output& output);
  void reply(const Event& event, const Output& output);
  void failInStep(int node, Failure failure);

  Cluster& cluster_;
  const Plan& plan_;
  Mode mode_;
  Schedule schedule_;
  bool hasReports_ = false;
  Millis now_ = 0;
  Millis lastStepTime_ = 0;
  int nextId_ = kMaxNodes;
  std::array<Member, kMaxNodes> members_;
  std::vector<Message> messages_;
  Clients clients_;
  Reports reports_;
  Effects effects_;
  Statistics statistics_;
  std::optional<Failure> failure_;
  std::size_t eventsBeforeEnding_ = 0;
  std::optional<std::size_t> endingStep_;

  Stepper stepper_;
  std::vector<RecordedStep> steps_;
  RecordedStep* recorded_ = nullptr;  // The current step, if it is being recorded.
};

}  // namespace raftcheck::core
