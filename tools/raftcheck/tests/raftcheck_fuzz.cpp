// Fuzzes the two inputs that come from outside: a node's output and a saved schedule.
// Whatever they hold, raftcheck must not crash, and must write valid JSON for the page.
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/check.hpp"
#include "raftcheck/core/check.hpp"
#include "raftcheck/core/json.hpp"
#include "raftcheck/core/protocol.hpp"
#include "raftcheck/core/report.hpp"

namespace raftcheck {
namespace {

// A node that accepts `init` and then writes the lines of a script, in a cycle. "@"
// stands for the node's name, and "~" for the next node's name.
class ScriptedNode : public Node {
 public:
  ScriptedNode(std::string_view script, int index) {
    for (char letter : script) {
      if (letter == '@' || letter == '~') {
        script_ += core::nodeName(letter == '@' ? index : (index + 1) % 3);
      } else {
        script_ += letter;
      }
    }
    script_ += '\n';
    initOk_ = R"({"src":")" + core::nodeName(index) +
              R"(","dest":"tester","body":{"type":"init_ok","in_reply_to":1}})";
  }

  void start(bool) override { next_ = std::string::npos; }
  void write(std::string_view) override { lines_ = 0; }
  Leftovers finishStep(bool) override { return {.printed = script_.substr(0, 20)}; }

  Reading read() override {
    if (++lines_ > kMaxScriptedLines) return {.accident = "hangs"};
    if (next_ == std::string::npos) {
      next_ = 0;
      return {.line = initOk_};
    }
    const std::size_t end = script_.find('\n', next_);
    const std::size_t begin = std::exchange(next_, (end + 1) % script_.size());
    return {.line = script_.substr(begin, end - begin)};
  }

 private:
  static constexpr int kMaxScriptedLines = 8;

  std::string script_;
  std::string initOk_;
  std::size_t next_ = 0;
  int lines_ = 0;
};

class ScriptedCluster : public Cluster {
 public:
  explicit ScriptedCluster(std::string_view script)
      : nodes_{{{script, 0}, {script, 1}, {script, 2}, {script, 3}, {script, 4}}} {}

  Node& node(int index) override { return nodes_.at(static_cast<std::size_t>(index)); }

 private:
  std::array<ScriptedNode, kMaxNodes> nodes_;
};

void replayAndReport(const Schedule& schedule, std::string_view script) {
  ScriptedCluster cluster(script);
  const Recording recording = replay(cluster, {.options = schedule.options}, schedule);
  if (!recording.failure) return;
  RAFT_CHECK(core::JsonDocument().parse(traceOf(recording)).empty(), "a trace is JSON");
  RAFT_CHECK(describeFailure(recording).find('\x1b') == std::string::npos,
             "a node cannot control the terminal");
}

void parseLine(std::string_view line) {
  core::JsonDocument document;
  core::Output output;
  const std::string error = core::parseOutput(document, line, 0, 3, output);
  RAFT_CHECK(error.find_first_of("\n\x1b") == error.npos, "an error is one line of text");
  if (!error.empty() || output.json.empty()) return;
  RAFT_CHECK(document.parse(output.json).empty(), "the tester passes on valid JSON");
}

// The input is one line of node n0, or a schedule, a blank line and the nodes' script.
void fuzz(std::string_view input) {
  const std::size_t blank = input.find("\n\n");
  if (blank == input.npos) return parseLine(input);
  std::string error;
  std::optional<Schedule> schedule = loadSchedule(input.substr(0, blank), error);
  RAFT_CHECK(schedule.has_value() == error.empty(), "a rejection has a reason");
  if (!schedule) return;
  RAFT_CHECK(loadSchedule(saveSchedule(*schedule), error) == schedule,
             "saving loses nothing");
  // An ending has thousands of steps, and parses nothing new.
  schedule->ending = Ending::None;
  replayAndReport(*schedule, input.substr(blank + 2));
}

}  // namespace
}  // namespace raftcheck

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  raftcheck::fuzz({reinterpret_cast<const char*>(data), size});
  return 0;
}
