// The table of commands, and how one is run. Tested by rafttest/interaction_env_test.cpp.
#include "rafttest/interaction_env.hpp"

#include <algorithm>
#include <iterator>

#include "base/text.hpp"
#if STAGE >= ASYNC_STORAGE
#else
#include "rafttest/later.hpp"
#endif

namespace rafttest {

using base::text;

namespace {

constexpr std::size_t kAny = 1000;         // arguments: as many as you like
constexpr std::string_view kAnyKey = "*";  // keys: the command looks at them itself

}  // namespace

struct InteractionEnv::Command {
  std::string_view name;
  std::size_t least;       // arguments without a value: at least so many
  std::size_t most;        // ... and at most
  std::string_view names;  // of the others
  std::string_view usage;
  std::string (InteractionEnv::*handle)(Directive& d);
#if STAGE >= MEMBERSHIP
  bool readsOn = false;  // the lines below it, too
#endif
};

const InteractionEnv::Command* InteractionEnv::find(std::string_view name) {
  using Env = InteractionEnv;
  static constexpr Command commands[] = {
    {"_breakpoint", 0, kAny, "", "_breakpoint", &Env::breakpoint},
    {"add-nodes", 1, 1, kAnyKey, "add-nodes COUNT voters=(1,2,3) index=I",
     &Env::addNodes},
    {"campaign", 1, 1, "", "campaign ID", &Env::campaign},
    {"compact", 2, 2, "", "compact ID INDEX", &Env::compact},
    {"deliver-msgs", 0, kAny, "type drop nth",
     "deliver-msgs ID ... type=MsgApp drop=(ID) nth=N", &Env::deliverMsgs},
#if STAGE >= PREVOTE
    {"forget-leader", 1, 1, "", "forget-leader ID", &Env::forgetLeader},
#endif
    {"log-level", 1, 1, "", "log-level LEVEL", &Env::logLevel},
#if STAGE >= ASYNC_STORAGE
    {"process-append-thread", 1, kAny, "", "process-append-thread ID ...",
     &Env::processAppendThread},
    {"process-apply-thread", 1, kAny, "", "process-apply-thread ID ...",
     &Env::processApplyThread},
#endif
    {"process-ready", 1, kAny, "", "process-ready ID ...", &Env::processReady},
    {"propose", 2, 2, "", "propose ID DATA", &Env::propose},
#if STAGE >= MEMBERSHIP
    {"propose-conf-change", 1, 1, kAnyKey,
     "propose-conf-change ID v1=true transition=auto", &Env::proposeConfChange, true},
#endif
    {"raft-log", 1, 1, "", "raft-log ID", &Env::raftLog},
    {"raft-state", 0, 0, "", "raft-state", &Env::raftState},
    {"report-unreachable", 0, kAny, "", "report-unreachable ID ID",
     &Env::reportUnreachable},
#if STAGE >= SNAPSHOT
    {"send-snapshot", 2, 2, "", "send-snapshot ID ID", &Env::sendSnapshot},
#endif
    {"set-randomized-election-timeout", 1, 1, "timeout",
     "set-randomized-election-timeout ID timeout=TICKS",
     &Env::setRandomizedElectionTimeout},
    {"stabilize", 0, kAny, "log-level", "stabilize ID ... log-level=LEVEL",
     &Env::stabilize},
    {"status", 1, 1, "", "status ID", &Env::status},
    {"tick-election", 1, 1, "", "tick-election ID", &Env::tickElection},
    {"tick-heartbeat", 1, 1, "", "tick-heartbeat ID", &Env::tickHeartbeat},
#if STAGE >= TRANSFER
    {"transfer-leadership", 0, 0, "from to", "transfer-leadership from=ID to=ID",
     &Env::transferLeadership},
#endif
  };
  const auto found = std::ranges::find(commands, name, &Command::name);
  return found == std::end(commands) ? findOurs(name) : found;
}

// For what goes wrong, and what etcd's language has no words for.
const InteractionEnv::Command* InteractionEnv::findOurs(std::string_view name) {
  using Env = InteractionEnv;
  static constexpr Command commands[] = {
    {"crash", 1, 1, "", "crash ID", &Env::crash},
    {"duplicate-msgs", 1, kAny, "type nth", "duplicate-msgs ID ... type=MsgApp nth=N",
     &Env::duplicateMsgs},
    {"heal", 0, 0, "", "heal", &Env::heal},
    {"partition", 1, kAny, "", "partition ID ...", &Env::partition},
#if STAGE >= READ_INDEX
    {"read-index", 2, 2, "", "read-index ID CONTEXT", &Env::readIndex},
#endif
#if STAGE >= SNAPSHOT
    {"report-snapshot", 2, 2, "status", "report-snapshot ID ID status=finish",
     &Env::reportSnapshot},
#endif
    {"restart", 1, 1, "", "restart ID", &Env::restart},
  };
  const auto found = std::ranges::find(commands, name, &Command::name);
  return found == std::end(commands) ? nullptr : found;
}

InteractionEnv::InteractionEnv(Observer* observer)
    : observer_(observer == nullptr ? &deaf_ : observer) {}

std::string InteractionEnv::handle(Directive& d) {
  observer_->begins(d);
  output_.take();
  const std::string error = run(d);
  if (wrong(d)) return "";
  // At NONE nobody speaks. What went wrong is said all the same.
  const std::string output = output_.take() + error;
  return output.empty() ? "ok" : output;
}

std::string InteractionEnv::run(Directive& d) {
  const Command* command = find(d.cmd);
#if STAGE >= ASYNC_STORAGE
  if (command == nullptr) return "unknown command";
#else
  if (command == nullptr) {
    const std::string later = comesLater("this command", d.cmd);
    return later.empty() ? "unknown command" : d.complain(later);
  }
#endif
  checkShape(d, *command);
  if (wrong(d)) return "";
  return (this->*command->handle)(d);
}

// What a command does not read is a slip of the pen, unless there is an answer already:
// etcd passes over it, and its files are played as they are.
void InteractionEnv::checkShape(Directive& d, const Command& command) {
  const bool isAnswered = !d.expected.empty();
  for (const Arg& arg : d.args) {
    const bool known = arg.values.empty() || command.names == kAnyKey || isAnswered ||
                       text(" ", command.names, " ").contains(text(" ", arg.key, " "));
    if (!known) d.complain(text("it takes no ", arg.key, "=; write: ", command.usage));
  }
  const std::size_t words = d.bareKeys().size();
  const bool tooMany = words > command.most && !isAnswered;
  if (words < command.least || tooMany) {
    d.complain(text(tooMany ? "there is too much" : "something is missing",
                    "; write: ", command.usage));
  }
  if (isAnswered) return;
#if STAGE >= MEMBERSHIP
  if (command.readsOn) return;
#endif
  if (!d.input.empty()) {
    const std::string below = d.input.substr(0, d.input.find('\n'));
    if (trimmed(below) == "----") d.complain("a blank stands beside ----; take it away");
    d.complain(text("'", below, "' is not read; a line of ---- has to come before it"));
  }
}

NodeId InteractionEnv::nodeIn(Directive& d, std::size_t n) const {
  const NodeId id = d.number(d.bareKeys()[n]);
  if (id == 0 || id > nodes_.size()) {
    const std::string known =
        nodes_.empty() ? "add-nodes makes some" : text("there are 1 to ", nodes_.size());
    d.complain(text("there is no node ", id, "; ", known));
  }
  return id;
}

std::vector<NodeId> InteractionEnv::nodesIn(Directive& d) const {
  std::vector<NodeId> ids;
  for (std::size_t n = 0; n < d.bareKeys().size(); ++n) ids.push_back(nodeIn(d, n));
  return ids;
}

NodeId InteractionEnv::runningNodeIn(Directive& d, std::size_t n) const {
  const NodeId id = nodeIn(d, n);
  if (!wrong(d) && !nodes_[id - 1]->raw) {
    d.complain(text("node ", id, " is down; restart ", id, " brings it back"));
  }
  return id;
}

std::vector<NodeId> InteractionEnv::runningNodesIn(Directive& d) const {
  for (std::size_t n = 0; n < d.bareKeys().size(); ++n) runningNodeIn(d, n);
  return nodesIn(d);
}

}  // namespace rafttest
