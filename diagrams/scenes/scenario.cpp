// The scene program of all scenario files:
//
//   scene_scenario FILE    prints the file's trace, with its cards and initial partitions
//
// A page plays this recording if it has no WebAssembly. tools/site/play/tests compares
// every frame of the recording with the live scene.
#include <algorithm>
#include <cstddef>
#include <fstream>
#include <iostream>
#include <sstream>
#include <string>
#include <vector>

#include "cards.hpp"
#include "raft_words.hpp"
#include "rafttest/datadriven.hpp"
#include "rafttest/interaction_env.hpp"
#include "rafttest/remarks.hpp"
#include "rafttest/trace.hpp"

namespace {

using rafttest::Directive;
using rafttest::EnvNode;
using rafttest::UnderWay;

std::string cardOf(const EnvNode& node) {
  if (!node.raw) return scenes::crashedCard(node.storage);
  const raft::Status status = node.raw->status();
  auto role = scenes::roleName(status.softState.raftState);
  if (role == "follower" && node.raw->members().learners.contains(node.config.id)) {
    role = "learner";
  }
  return scenes::card(role, status.hardState.term, node.raw->raftLog(), *node.storage);
}

// Passes every event to a Trace, and then reads the nodes' cards.
class Recorder final : public rafttest::Observer {
 public:
  std::string play(Directive& d) {
    std::string output = env_.handle(d);
    readCards(lines_);
    return output;
  }

  std::string json() {
    std::string trace = trace_.json();
    trace.erase(trace.rfind('}'));
    return base::text(trace, ",\n\"cuts\":[", initialCuts_, "],\n", cards_.json(), "}\n");
  }

  void begins(const Directive& d) override {
    if (std::ranges::count(rafttest::remarks(d.source, false).orders, "") > 0) {
      cards_ = {};  // `# picture:` starts the scene here
      lines_ = 0;
      initialCuts_ = cuts_;
      readCards(0);
    }
    if (d.cmd == "heal") cuts_.clear();
    if (d.cmd == "partition") addCut(d.bareKeys());
    linesBeforeDirective_ = lines_;
    trace_.begins(d);
    afterEvent();
  }
  void sent(const UnderWay& m) override {
    trace_.sent(m);
    afterEvent();
  }
  void arrived(const UnderWay& m) override {
    trace_.arrived(m);
    afterEvent();
  }
  void lost(const UnderWay& m) override {
    trace_.lost(m);
    afterEvent();
  }
  void changed(const EnvNode& node) override {
    trace_.changed(node);
    afterEvent();
  }
  void worked(raft::NodeId id, const raftpb::Message& work) override {
    trace_.worked(id, work);
    afterEvent();
  }

 private:
  // A change belongs to the first line that it adds. A change without a line belongs to
  // its directive's latest line, or waits for the directive's first line.
  void afterEvent() {
    const std::size_t lines = trace_.events().size();
    if (lines > linesBeforeDirective_) readCards(std::min(lines_ + 1, lines));
    lines_ = lines;
  }

  void readCards(std::size_t line) {
    for (const auto& node : env_.nodes()) {
      cards_.set(line, base::text(node->config.id), cardOf(*node));
    }
  }

  void addCut(const std::vector<std::string>& side) {
    std::string ids;
    for (const std::string& id : side) ids += (ids.empty() ? "\"" : ",\"") + id + '"';
    cuts_ += (cuts_.empty() ? "[" : ",[") + ids + "]";
  }

  rafttest::Trace trace_;
  rafttest::InteractionEnv env_{this};
  scenes::Cards cards_;
  std::size_t lines_ = 0;
  std::size_t linesBeforeDirective_ = 0;
  std::string cuts_;  // one side of each partition, as JSON arrays
  std::string initialCuts_;
};

}  // namespace

int main(int argc, char** argv) {
  std::ostringstream text;
  if (argc != 2 || !(text << std::ifstream(argv[1]).rdbuf())) {
    std::cerr << "usage: scene_scenario FILE, where FILE is a readable scenario file\n";
    return 2;
  }
  Recorder recorder;
  const rafttest::Report report =
      rafttest::check(rafttest::parse(argv[1], text.str()),
                      [&](Directive& d) { return recorder.play(d); });
  if (!report.failure.empty()) {
    std::cerr << report.failure << '\n';
    return 1;
  }
  std::cout << recorder.json();
}
