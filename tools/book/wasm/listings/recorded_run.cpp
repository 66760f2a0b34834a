// If RECORD_RUN is set, prints the events of a test's clusters up to the first failure.
// tools/site/play/js/listings/recorded_run.js turns these lines into a trace.
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "raft/cluster_test.hpp"

namespace page {
namespace {

using base::text;
using raft::NodeId;
using raftpb::Message;

class Recorder : public raft::test::ClusterObserver {
 public:
  static inline Recorder* newest = nullptr;

  Recorder() {
    print("cluster");
    if (std::exchange(newest, this)) print("undrawable");  // two clusters at once
  }
  ~Recorder() override {
    print("undrawable");  // a later failure may be unrelated to this cluster
    if (newest == this) newest = nullptr;
  }

  void started(raft::Raft& raft) override {
    if (nodes_.contains(raft.id())) {
      for (const char* kind : {"crash", "restart"}) print(kind, raft.id());
    }
    nodes_[raft.id()] = {.raft = &raft};
    printChanges(raft.id());
  }
  void injected(const Message& m) override {
    if (m.from != m.to && m.from != raft::kNone) print("undrawable");
    inFlight_.push_back(kLocal);
  }
  void requested(NodeId id, const Message& m) override {
    beginStep(id);
    print("request", id, text(R"(,"text":")", name(m.type), "\""));
  }
  void arriving(const Message& m, bool isLost) override {
    const int number = inFlight_.front();
    inFlight_.pop_front();
    if (!nodes_.contains(m.to)) return print("undrawable");
    if (number == kLocal) {
      if (!isLost) requested(m.to, m);
      return;
    }
    if (!isLost) beginStep(m.to);
    print(isLost ? "drop" : "arrive", m.to, text(R"(,"id":")", number, "\""));
  }
  void wrote(NodeId id, const std::vector<Message>& sent) override {
    const bool hasStepped = std::exchange(nodes_[id].isStepping, false);
    if (!hasStepped && (hasChanged(id) || !sent.empty())) print("timeout", id);
    printChanges(id);
    for (const Message& m : sent) {
      inFlight_.push_back(++messages_);
      print("send", id,
            text(R"(,"to":")", m.to, R"(","id":")", messages_, R"(","text":")", label(m),
                 "\""));
    }
    const std::vector<raft::Index> reads = readIndexes(*nodes_[id].raft);
    for (std::size_t at = nodes_[id].reads; hasStepped && at < reads.size(); ++at) {
      print("read", id, text(R"(,"index":)", reads[at]));
    }
  }
  void isolated(NodeId id) override {
    printTimeouts();
    print("isolate", id);
  }
  void healed() override {
    printTimeouts();
    print("heal");
  }

  // Tests call tick() directly, so a change outside a step is the work of a timer.
  void printTimeouts() {
    for (const auto& [id, node] : nodes_) {
      if (node.isStepping || !hasChanged(id)) continue;
      print("timeout", id);
      printChanges(id);
    }
  }

 private:
  static constexpr int kLocal = 0;  // the number of a message that uses no network

  struct Node {
    raft::Raft* raft = nullptr;
    std::string state = {}, log = {};  // as last printed
    std::size_t reads = 0;             // its read states before the current step
    bool isStepping = false;
  };

  static std::string label(const Message& m) {
    std::string all = name(m.type);
    for (const auto& e : m.entries) {
      if (e.index != 0) all += text(" [", e.index, "/t", e.term, "]");
    }
    return m.reject ? all + " reject" : all;
  }
  static std::string stateOf(raft::Raft& raft) {
    const char* const roles[] = {"follower", "candidate", "leader", "pre-candidate"};
    return text(R"(,"state":")", roles[static_cast<int>(raft.state())], R"(","term":)",
                raft.term());
  }
  static std::string logOf(raft::Raft& raft) {
    std::string log;
    for (const auto term : raft::test::terms(raft))
      log += text(log.empty() ? "" : ",", term);
    return text(R"(,"log":[)", log, R"(],"commit":)", raft.raftLog().committed());
  }
  template <class Raft>  // the early stages have no reads
  static std::vector<raft::Index> readIndexes(Raft& raft) {
    std::vector<raft::Index> indexes;
    if constexpr (requires { raft.readStates(); }) {
      for (const auto& read : raft.readStates()) indexes.push_back(read.index);
    }
    return indexes;
  }

  void beginStep(NodeId id) {
    printTimeouts();
    nodes_[id].isStepping = true;
    nodes_[id].reads = readIndexes(*nodes_[id].raft).size();
  }
  bool hasChanged(NodeId id) {
    const Node& node = nodes_[id];
    return node.state != stateOf(*node.raft) || node.log != logOf(*node.raft);
  }
  void printChanges(NodeId id) {
    Node& node = nodes_[id];
    const std::string state = stateOf(*node.raft), log = logOf(*node.raft);
    if (std::exchange(node.state, state) != state) print("state", id, state);
    if (std::exchange(node.log, log) != log) print("log", id, log);
  }
  // The line starts with a newline, because the reader's debug output may lack one.
  void print(const char* kind, NodeId lane = 0, const std::string& fields = "") {
    const std::string head =
        text(R"({"seq":)", events_++, R"(,"kind":")", kind, R"(","lane":")", lane, "\"");
    std::fputs(text("\nrecorded: ", head, fields, "}\n").c_str(), stderr);
  }

  std::map<NodeId, Node> nodes_;
  std::deque<int> inFlight_;  // Cluster delivers messages in the order of their sending
  int messages_ = 0;
  int events_ = 0;
};

class ExitAtFailure : public testing::EmptyTestEventListener {
  void OnTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed()) return;
    if (Recorder::newest != nullptr) Recorder::newest->printTimeouts();
    std::_Exit(1);
  }
};

[[maybe_unused]] const bool kIsRecording = [] {
  if (std::getenv("RECORD_RUN") == nullptr) return false;
  raft::test::Cluster::makeObserver =
      []() -> std::unique_ptr<raft::test::ClusterObserver> {
    return std::make_unique<Recorder>();
  };
  testing::UnitTest::GetInstance()->listeners().Append(new ExitAtFailure);
  return true;
}();

}  // namespace
}  // namespace page
