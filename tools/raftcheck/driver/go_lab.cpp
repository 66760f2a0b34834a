#include "raftcheck/driver/go_lab.hpp"

#include <fcntl.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <filesystem>
#include <fstream>
#include <utility>

#include "base/text.hpp"
#include "raftcheck/driver/embedded.hpp"
#include "raftcheck/driver/process_node.hpp"
#include "raftcheck/driver/progress.hpp"
#include "raftcheck/driver/result.hpp"
#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

namespace fs = std::filesystem;

// The workflows install one of these versions. Later ones are tried with a warning,
// because golab/builder refuses a Go to which one of its edits does not apply.
constexpr std::string_view kTestedGo[] = {"go1.23.", "go1.24.", "go1.25.", "go1.26.",
                                          "go1.27."};
constexpr int kOldestGo = 23;
constexpr const char* kTestedToolchain = "GOTOOLCHAIN=go1.27.3";
// The user's settings must not add threads to the node, or let Go rewrite go.mod.
constexpr const char* kGoSettings =
    "export CGO_ENABLED=0 GOFLAGS=-buildvcs=false GOWORK=off GO111MODULE=on "
    "GOTMPDIR=\"$PWD\"";

// One build in a temporary directory, which the destructor removes.
class GoLabBuild {
 public:
  explicit GoLabBuild(fs::path folder) : folder_(std::move(folder)) {}
  GoLabBuild(const GoLabBuild&) = delete;
  GoLabBuild& operator=(const GoLabBuild&) = delete;
  ~GoLabBuild() {
    std::error_code ignored;
    fs::remove_all(folder_, ignored);
    if (isInterrupted_) std::raise(SIGINT);
  }

  // Returns what went wrong, or nothing.
  std::string run(const fs::path& lab, const Options& options) {
    if (std::string error = checkGo(); !error.empty()) return error;
    if (!unpack()) return "cannot write to " + folder_.string() + "; free some space";
    ProgressLine progress;
    progress.show("Building the node; the first build also compiles Go's library. ");
    const std::string milestone(options.until ? nameOf(*options.until) : "");
    if (shell("cd golab && go build -ldflags=-w -o build ./builder && " +
              shellWords({"./build", lab, milestone,
                          options.ignoresState ? "true" : "false", kTestedToolchain,
                          program()}))) {
      return "";
    }
    if (!lastLine_.empty()) return lastLine_;
    return base::text(
        "Go cannot build a part of raftcheck; see the errors above, or set ",
        kTestedToolchain);
  }

  fs::path program() const { return folder_ / "node"; }

 private:
  std::string checkGo() {
    const std::string remedy = base::text(
        "; put Go 1.", kOldestGo,
        " or later first on the PATH (Debian 13: apt install golang-go; Debian 12: add "
        "bookworm-backports to apt's sources, then apt install -t bookworm-backports "
        "golang-go), or with Go 1.21 or later, set ",
        kTestedToolchain);
    if (!shell("go version 2>&1")) {
      return "--go-lab cannot run Go (" + lastLine_ + ")" + remedy;
    }
    const std::size_t at = lastLine_.find(" go1.");
    const int version = at == std::string::npos ? 0 : std::atoi(&lastLine_[at + 5]);
    if (version < kOldestGo) return "--go-lab does not support " + lastLine_ + remedy;
    if (std::ranges::count(kTestedGo, base::text("go1.", version, ".")) == 0) {
      printError(base::text("warning: --go-lab is untested with Go 1.", version,
                            "; confirm any failure with ", kTestedToolchain));
    }
    return "";
  }

  bool unpack() const {
    for (const auto& [name, text] : embeddedFiles()) {
      if (!name.starts_with("golab/")) continue;
      std::error_code ignored;  // the stream reports the same problem
      fs::create_directories((folder_ / name).parent_path(), ignored);
      if (!(std::ofstream(folder_ / name) << text << std::flush)) return false;
    }
    return true;
  }

  // During std::system, Ctrl-C ends only the command, so the destructor still runs.
  bool shell(const std::string& command) {
    const std::string script = shellWords({"cd", folder_}) + " && " + kGoSettings +
                               " && exec > output && " + command;
    const int status = std::system(script.c_str());
    isInterrupted_ = WIFSIGNALED(status) && WTERMSIG(status) == SIGINT;
    lastLine_.clear();
    std::ifstream output(folder_ / "output");
    for (std::string line; std::getline(output, line);) lastLine_ = line;
    return status == 0;
  }

  const fs::path folder_;
  std::string lastLine_;  // of the last command's standard output
  bool isInterrupted_ = false;
};

// Turns the line with which golab/node reports its own end into an accident.
class GoLabNode : public Node {
 public:
  explicit GoLabNode(Node& process) : process_(process) {}

  void start(bool mayReset) override { process_.start(mayReset); }
  void write(std::string_view line) override { process_.write(line); }
  Leftovers finishStep(bool isRecorded) override {
    return process_.finishStep(isRecorded);
  }

  Reading read() override {
    Reading reading = process_.read();
    for (const auto& [prefix, rule, isRepeatable] : kLastWords) {
      if (!reading.line.starts_with(prefix)) continue;
      return {.accident = reading.line.substr(prefix.size()),
              .isRepeatable = isRepeatable,
              .rule = rule};
    }
    return reading;
  }

 private:
  struct LastWord {
    std::string_view prefix;
    Rule rule;
    bool isRepeatable;
  };
  static constexpr LastWord kLastWords[] = {{"crash ", Rule::Crash, true},
                                            {"fail ", Rule::Misuse, true},
                                            {"abandon ", Rule::Misuse, false},
                                            {"unsupported ", Rule::Unsupported, false}};

  Node& process_;
};

class GoLabCluster : public Cluster {
 public:
  explicit GoLabCluster(std::unique_ptr<Cluster> processes)
      : processes_(std::move(processes)) {
    for (int index = 0; index < kMaxNodes; ++index) {
      nodes_.emplace_back(processes_->node(index));
    }
  }

  Node& node(int index) override { return nodes_.at(static_cast<std::size_t>(index)); }

 private:
  std::unique_ptr<Cluster> processes_;
  std::deque<GoLabNode> nodes_;
};

}  // namespace

std::string buildGoLab(const std::string& directory, const Options& options,
                       std::string& error) {
  std::error_code ignored;
  std::string folder =
      fs::absolute(fs::temp_directory_path(ignored) / "raftcheck-XXXXXX", ignored);
  if (options.until == Milestone::Store || options.until == Milestone::ExactlyOnce) {
    error = "the lab's Raft has no milestone " + std::string(nameOf(*options.until)) +
            "; choose elections, replication, commit, persistence or snapshots";
  } else if (!fs::is_directory(directory, ignored)) {
    error = directory + " is not a directory; name the lab's directory";
  } else if (mkdtemp(folder.data()) == nullptr) {
    error = "cannot create " + folder + "; set TMPDIR to a writable directory";
  }
  if (!error.empty()) return "";
  GoLabBuild build(folder);
  error = build.run(fs::canonical(directory, ignored), options);
  if (!error.empty()) return "";
  // Only this descriptor keeps the program, so no file remains however the test ends.
  return "/proc/self/fd/" + std::to_string(open(build.program().c_str(), O_RDONLY));
}

std::unique_ptr<Cluster> newGoLabCluster(const std::string& program,
                                         std::chrono::seconds timeout) {
  return std::make_unique<GoLabCluster>(newProcessCluster({program}, timeout));
}

void adaptToGoLab(Recording& recording) {
  recording.isGoLab = true;
  Failure& failure = *recording.failure;
  if (failure.rule == Rule::Unsupported) failure.printed.clear();
  if (failure.rule != Rule::Protocol) return;
  // An accident is a hang or a flood. Any other invalid output is golab/node's own.
  failure.rule = failure.isAccident ? Rule::Misuse : Rule::Unsupported;
  if (failure.isAccident) return;
  failure.message =
      "--go-lab does not support this Raft, which may be correct; please "
      "report this error of raftcheck's own node: " +
      failure.message;
}

std::vector<std::string> untestedInGoLab(Plan plan) {
  const bool lacksSnapshots =
      plan.reaches(Milestone::Snapshots) && !std::exchange(plan.tested.snapshots, true);
  plan.tested.exactlyOnce = true;  // it is not the job of the lab's Raft
  std::vector<std::string> sentences = untested(plan);
  if (lacksSnapshots) {
    sentences.emplace_back(
        "Long logs were not tested; they need Snapshot and ApplyMsg as in the labs since "
        "2021.");
  }
  if (!plan.options.until && !plan.options.ignoresState) {
    sentences.push_back(
        base::text("Some rules on logs were not checked; they need --until ",
                   lacksSnapshots ? "persistence." : "snapshots."));
  }
  sentences.emplace_back(
      "Races between locks are never tested; also run the lab's tests with -race.");
  return sentences;
}

void saveGoLabNode(const std::string& program, FailureFiles& files) {
  files.node = fs::path(files.page).replace_filename("go-lab-node");
  std::error_code error;
  fs::remove(files.node, error);  // a debugger may still be running the previous node
  fs::copy_file(program, files.node, error);
  if (error) files.error = "cannot write " + files.node + ": " + error.message();
}

}  // namespace raftcheck
