// Translates between raftcheck's lines of JSON and the structs of node.hpp.
//
// A check spends much of its time here. Outputs are therefore written as text, without a
// tree of JSON values; none of their strings contains a character that needs escaping.
#include "glue/protocol.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include "glue/bound_raft.hpp"
#include "glue/input.hpp"
#include "glue/random.hpp"

namespace evening {
namespace {

constexpr const char* kOps[] = {"read", "write", "cas"};
constexpr const char* kRoles[] = {"follower", "candidate", "leader"};
constexpr const char* kTester = "tester";
constexpr size_t kUsualLineBytes = 160;
constexpr int kMaxSendsPerStep = 5000;

// Ends the node at the wrong call, so that the backtrace names the reader's line.
// tools/site/play/js/evening/accidents.js has the explanation of each `misuse`.
void require(bool holds, const char* misuse, int value = 0) {
  if (holds) return;
  std::fprintf(stderr, "\nmisuse of the host: %s %d\n", misuse, value);
  std::abort();
}

// Joins strings, integers and Booleans.
template <typename... Parts>
std::string join(const Parts&... parts) {
  std::string text;
  text.reserve(kUsualLineBytes);
  auto append = [&]<typename Part>(const Part& part) {
    if constexpr (std::is_same_v<Part, bool>) {
      text += part ? "true" : "false";
    } else if constexpr (std::is_integral_v<Part>) {
      char digits[20];
      text.append(digits, std::to_chars(digits, std::end(digits), part).ptr - digits);
    } else {
      text += part;
    }
  };
  (append(parts), ...);
  return text;
}

// A JSON array, with `textOf(item)` for each item.
template <typename Items, typename TextOf>
std::string arrayOf(const Items& items, TextOf textOf) {
  std::string text = "[";
  for (const auto& item : items) {
    if (text.size() > 1) text += ',';
    text += textOf(item);
  }
  return text += ']';
}

std::string nodeName(NodeId id) {
  return "n" + std::to_string(id);
}

std::string entryKey(size_t index) {
  return "log[" + std::to_string(index) + "]";
}

bool isSame(const Entry& a, const Entry& b) {
  auto fields = [](const Request& r) {
    return std::tie(r.client, r.number, r.op, r.key, r.value, r.expected);
  };
  return a.term == b.term && fields(a.request) == fields(b.request);
}

Op opNamed(std::string_view name) {
  return static_cast<Op>(std::find(kOps, std::end(kOps) - 1, name) - kOps);
}

// An entry is one short JSON string, such as "term 2: c1#5 write key=1 value=7".
std::string textOf(const Entry& entry) {
  const Request& request = entry.request;
  require(request.op >= Op::Read && request.op <= Op::Cas, "entry");
  std::string text =
      join("\"term ", entry.term, ": c", request.client, "#", request.number, " ",
           kOps[static_cast<int>(request.op)], " key=", request.key);
  if (request.op != Op::Read) text += " value=" + std::to_string(request.value);
  if (request.op == Op::Cas) text += " expected=" + std::to_string(request.expected);
  return text += '"';
}

Entry entryIn(std::string_view text) {
  Entry entry{takeNumber(text), {takeNumber(text), takeNumber(text)}};
  Request& request = entry.request;
  request.op = opNamed(text.substr(1, text.find(' ', 1) - 1));
  request.key = takeNumber(text);
  request.value = takeNumber(text);
  request.expected = takeNumber(text);
  return entry;
}

std::string fieldsOf(const RequestVote& m) {
  return join(R"("type":"RequestVote","term":)", m.term, R"(,"lastLogIndex":)",
              m.lastLogIndex, R"(,"lastLogTerm":)", m.lastLogTerm);
}

std::string fieldsOf(const RequestVoteReply& m) {
  return join(R"("type":"RequestVoteReply","term":)", m.term, R"(,"voteGranted":)",
              m.voteGranted);
}

// The entries come last, because raftcheck shortens a long message at its end.
std::string fieldsOf(const AppendEntries& m) {
  return join(R"("type":"AppendEntries","term":)", m.term, R"(,"prevLogIndex":)",
              m.prevLogIndex, R"(,"prevLogTerm":)", m.prevLogTerm, R"(,"leaderCommit":)",
              m.leaderCommit, R"(,"entries":)", arrayOf(m.entries, textOf));
}

std::string fieldsOf(const AppendEntriesReply& m) {
  return join(R"("type":"AppendEntriesReply","term":)", m.term, R"(,"success":)",
              m.success, R"(,"matchIndex":)", m.matchIndex);
}

Message messageIn(std::string_view type, const Input& input) {
  const Term term = input.number("term");
  if (type == "RequestVote")
    return RequestVote{term, input.number("lastLogIndex"), input.number("lastLogTerm")};
  if (type == "RequestVoteReply")
    return RequestVoteReply{term, input.isTrue("voteGranted")};
  if (type == "AppendEntriesReply")
    return AppendEntriesReply{term, input.isTrue("success"), input.number("matchIndex")};
  AppendEntries m{term, input.number("prevLogIndex"), input.number("prevLogTerm")};
  m.leaderCommit = input.number("leaderCommit");
  for (std::string_view entry : input.strings("entries"))
    m.entries.push_back(entryIn(entry));
  return m;
}

Request requestIn(std::string_view type, const Input& input) {
  const Op op = opNamed(type);
  return {.client = input.number("src"),
          .number = input.number("msg_id"),
          .op = op,
          .key = input.number("key"),
          .value = input.number(op == Op::Cas ? "to" : "value"),
          .expected = input.number("from")};
}

std::string fieldsOf(const Request& request, const Result& result) {
  auto error = [](int code) { return join(R"("type":"error","code":)", code); };
  if (result.status == Status::NotLeader) return error(11);
  if (result.status == Status::NoSuchKey) return error(20);
  if (result.status == Status::Mismatch) return error(22);
  if (request.op == Op::Read) return join(R"("type":"read_ok","value":)", result.value);
  return request.op == Op::Write ? R"("type":"write_ok")" : R"("type":"cas_ok")";
}

PersistentState stateIn(const Input& init) {
  PersistentState state;
  state.currentTerm = init.number("currentTerm", state.currentTerm);
  state.votedFor = init.number("votedFor", state.votedFor);
  while (init.has(entryKey(state.log.size()))) {
    state.log.push_back(entryIn(init.string(entryKey(state.log.size()))));
  }
  return state;
}

// One run of a node, from `init` to its crash.
class Life final : public Host {
 public:
  Life(const Input& init, const std::vector<std::string>& features)
      : random_{init.number<std::uint64_t>("seed")},
        stored_(stateIn(init)),
        synced_(stored_),
        isProbed_(init.isTrue("probed")) {
    id = init.number("node_id");
    for (std::string_view name : init.strings("node_ids")) {
      if (const NodeId node = takeNumber(name); node != id) peers.push_back(node);
    }
    auto quoted = [](const std::string& name) { return '"' + name + '"'; };
    write(kTester, R"("type":"init_ok","in_reply_to":)", init.number("msg_id"),
          R"(,"features":)", arrayOf(features, quoted));
    raft_ = newRaft(*this);
  }

  std::vector<std::string> step(std::string_view type, const Input& input) {
    now_ = input.number<std::int64_t>("now");
    sends_ = 0;
    hasSetTimer_ = false;
    if (type == "init") {
      raft_->start();
    } else if (type == "tick") {
      if (std::exchange(wake_, std::nullopt)) raft_->timeout();
    } else if (input.has("term")) {
      raft_->receive(input.number("src"), messageIn(type, input));
    } else {
      raft_->request(requestIn(type, input));
    }
    writeDone();
    return std::exchange(lines_, {});
  }

  void send(NodeId to, const Message& message) override {
    require(std::ranges::count(peers, to) > 0, "send", to);
    require(++sends_ <= kMaxSendsPerStep, "flood", kMaxSendsPerStep);
    std::visit([&](const auto& m) { write(nodeName(to), fieldsOf(m)); }, message);
  }

  void reply(const Request& request, const Result& result) override {
    require(request.client > 0, "reply", request.client);
    require(++sends_ <= kMaxSendsPerStep, "flood", kMaxSendsPerStep);
    write("c" + std::to_string(request.client), fieldsOf(request, result),
          R"(,"in_reply_to":)", request.number);
  }

  void setTimer(int milliseconds) override {
    require(milliseconds >= 0, "setTimer", milliseconds);
    wake_ = now_ + milliseconds;
    hasSetTimer_ = true;
  }

  int random(int low, int high) override {
    require(low <= high, "random", low);
    return random_.between(low, high);
  }

  // Only the differences are sent to raftcheck, so a failure's page shows what changed.
  void store(const PersistentState& state) override {
    require(!state.log.empty() && state.log[0].term == 0, "store");
    if (state.currentTerm != stored_.currentTerm) put("currentTerm", state.currentTerm);
    if (state.votedFor != stored_.votedFor) put("votedFor", state.votedFor);
    for (size_t i = 1; i < std::max(state.log.size(), stored_.log.size()); i++) {
      if (i >= state.log.size()) {
        put(entryKey(i), "null");
      } else if (i >= stored_.log.size() || !isSame(state.log[i], stored_.log[i])) {
        put(entryKey(i), textOf(state.log[i]));
      }
    }
    stored_ = state;
  }

  void sync() override {
    if (!std::exchange(hasUnsynced_, false)) return;
    write(kTester, R"("type":"sync")");
    synced_ = stored_;
  }

  PersistentState load() override { return synced_; }

 private:
  template <typename Value>
  void put(const std::string& key, const Value& value) {
    write(kTester, R"("type":"store","key":")", key, R"(","value":)", value);
    hasUnsynced_ = true;
  }

  void writeDone() {
    std::string fields = join(R"("type":"done")");
    if (wake_) fields += join(R"(,"wake":)", *wake_);
    if (std::optional<Report> report = raft_->report()) {
      require(report->hasPlaceholder, "placeholder");
      require(report->commit >= 0, "commitIndex", report->commit);
      if (isProbed_) fields += probedFields(*report);
      auto number = [](const Entry& entry) { return std::to_string(entry.term); };
      fields += join(R"(,"state":{"role":")", kRoles[static_cast<int>(report->role)],
                     R"(","term":)", report->term, R"(,"log":)",
                     arrayOf(report->log, number), R"(,"commit":)", report->commit, "}");
    }
    write(kTester, fields);
  }

  // What the tutorial's probes need to know, and raftcheck does not.
  std::string probedFields(const Report& report) const {
    auto pair = [](const auto& item) {
      return join("[", item.first, ",", item.second, "]");
    };
    return join(R"(,"hasSetTimer":)", hasSetTimer_, R"(,"entries":)",
                arrayOf(report.log, textOf), R"(,"matchIndex":)",
                report.matchIndex ? arrayOf(*report.matchIndex, pair) : "[]");
  }

  // Writes a line whose body has these fields.
  template <typename... Parts>
  void write(const std::string& to, const Parts&... fields) {
    lines_.push_back(
        join(R"({"src":"n)", id, R"(","dest":")", to, R"(","body":{)", fields..., "}}"));
  }

  Random random_;
  PersistentState stored_;
  PersistentState synced_;
  bool isProbed_;
  bool hasUnsynced_ = false;
  bool hasSetTimer_ = false;  // In this step.
  int sends_ = 0;             // In this step.
  std::int64_t now_ = 0;
  std::optional<std::int64_t> wake_;
  std::vector<std::string> lines_;
  std::unique_ptr<BoundRaft> raft_;
};

class RestartingNode final : public ProtocolNode {
 public:
  explicit RestartingNode(std::vector<std::string> features)
      : features_(std::move(features)) {
    features_.emplace_back("reset");
  }

  std::vector<std::string> step(std::string_view line) override {
    const Input input(line);
    const std::string_view type = input.string("type");
    if (type == "init") life_ = std::make_unique<Life>(input, features_);
    return life_->step(type, input);
  }

 private:
  std::vector<std::string> features_;
  std::unique_ptr<Life> life_;
};

}  // namespace

std::unique_ptr<ProtocolNode> newProtocolNode(std::vector<std::string> features) {
  return std::make_unique<RestartingNode>(std::move(features));
}

}  // namespace evening
