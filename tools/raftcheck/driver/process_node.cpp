#include "raftcheck/driver/process_node.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <deque>
#include <optional>
#include <utility>

#include "raftcheck/driver/child.hpp"
#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

using std::chrono::nanoseconds;
using std::chrono::seconds;

// Standard error may be as long as standard output, but only its start and end are kept.
constexpr std::size_t kKeptErrorBytes = 1900;
// The time in which a node should exit after its input has ended.
constexpr seconds kExitTimeout{2};
// A graded node has this much address space, so the limit cannot change a mark.
constexpr std::uint64_t kMaxMemoryMegabytes = 2000;
// Measuring the memory in every step would slow the test down.
constexpr std::chrono::milliseconds kSlowStep{50};

std::string whyNotStarted(const std::string& program, int error) {
  const std::string name = printable(shellWords({program}));
  const bool isFile = access(program.c_str(), F_OK) == 0;
  const bool isPath = program.find('/') != std::string::npos;
  if (error == EACCES) {
    return name + " is not executable; run chmod +x on it, or name its interpreter first";
  }
  if (error != ENOENT) return name + ": " + std::strerror(error);
  if (isFile && isPath) {
    return "the interpreter in the first line of " + name +
           " does not exist; correct that line, and save the file without CRLF line ends";
  }
  if (isFile) {
    return name + " is not on the PATH; write ./" + name +
           ", or name its interpreter first";
  }
  if (program.find(' ') != std::string::npos) {
    return name + " does not exist; write the command and its arguments without quotes";
  }
  return name + " does not exist; check the spelling, or build or install it first";
}

std::string howItEnded(int status) {
  if (WIFSIGNALED(status)) {
    return "was ended by signal " + std::to_string(WTERMSIG(status)) + " (" +
           strsignal(WTERMSIG(status)) + "); look for the cause in a debugger";
  }
  if (WEXITSTATUS(status) == 0) {
    return "exited with status 0 before it wrote `done`; a node must keep reading lines "
           "until its input ends";
  }
  return "exited with status " + std::to_string(WEXITSTATUS(status)) +
         "; a node must run until its input ends";
}

class ProcessNode : public Node {
 public:
  ProcessNode(std::vector<std::string> command, seconds timeout)
      : command_(std::move(command)), timeout_(timeout) {}
  ~ProcessNode() override { stop(); }

  void start(bool mayReset) override {
    if (!mayReset || !isReusable_) stop();
  }

  void write(std::string_view line) override {
    if (!child_) {
      child_.emplace(command_);
      isFirstLine_ = true;
    }
    waited_ = {};
    droppedErrorBytes_ = 0;
    isReusable_ = true;
    child_->write(std::string(line) + '\n');
  }

  Reading read() override {
    if (const int error = child_->startError()) {
      return fail("could not be started: " + whyNotStarted(command_[0], error));
    }
    for (std::size_t searched = consumed_;;) {
      const std::size_t end = output_.find('\n', searched);
      if (end != std::string::npos) return takeLine(end);
      if (output_.size() - consumed_ > kMaxLineBytes) return takeLine(output_.size());
      if (child_->outputEnded()) return diagnoseEnd();
      if (droppedErrorBytes_ > kMaxStepBytes) {
        return fail("wrote more than " + std::to_string(kMaxStepBytes >> 20U) +
                    " MiB to standard error in one step; look for an endless loop");
      }
      if (waited_ >= kSlowStep && child_->usedBytes() > kMaxMemoryMegabytes * 1'000'000) {
        return fail("used more than " + withCommas(kMaxMemoryMegabytes) +
                    " MB of memory; look for an endless loop");
      }
      if (waited_ >= timeout_) return diagnoseSilence();
      searched = output_.size();
      waited_ += transfer();
      // A process that the node started may keep the pipe open after the node has exited.
      if (output_.size() == searched && child_->ended()) {
        transfer();
        if (output_.size() == searched) return diagnoseEnd();
      }
    }
  }

  Leftovers finishStep(bool /*isRecorded*/) override {
    readErrors();
    Leftovers leftovers{.printed = std::exchange(errors_, {}),
                        .unread = output_.substr(consumed_)};
    if (droppedErrorBytes_ > 0) {
      leftovers.printed.insert(
          kKeptErrorBytes, "\n[" + withCommas(droppedErrorBytes_) + " bytes omitted]\n");
    }
    if (!leftovers.unread.empty()) isReusable_ = false;
    output_.clear();
    consumed_ = 0;
    return leftovers;
  }

 private:
  nanoseconds transfer() {
    const nanoseconds waited = child_->transfer(output_, errors_);
    trimErrors();
    return waited;
  }

  void readErrors() {
    child_->readErrors(errors_);
    trimErrors();
  }

  void trimErrors() {
    if (errors_.size() <= 2 * kKeptErrorBytes) return;
    const std::size_t excess = errors_.size() - 2 * kKeptErrorBytes;
    errors_.erase(kKeptErrorBytes, excess);
    droppedErrorBytes_ += excess;
  }

  // Accepts the byte order mark and the CRLF that some languages' libraries write.
  Reading takeLine(std::size_t end) {
    // How much of an endless line has arrived depends on timing, and must not show.
    const std::size_t length = std::min(end - consumed_, kMaxLineBytes + 1);
    std::string_view line = std::string_view(output_).substr(consumed_, length);
    consumed_ = std::min(end + 1, output_.size());
    if (std::exchange(isFirstLine_, false) && line.starts_with("\xEF\xBB\xBF")) {
      line.remove_prefix(3);
    }
    if (line.ends_with('\r')) line.remove_suffix(1);
    return {.line = std::string(line)};
  }

  Reading fail(std::string accident, bool isRepeatable = false) {
    child_->kill();
    isReusable_ = false;
    return {.accident = std::move(accident), .isRepeatable = isRepeatable};
  }

  // Ends the node's input, and returns whether the node then exits.
  bool exitsWithoutInput() {
    child_->closeInput();
    for (nanoseconds waited{}; !child_->ended(); waited += transfer()) {
      if (waited >= kExitTimeout || output_.size() > kMaxStepBytes) return false;
    }
    if (!child_->outputEnded()) transfer();
    return true;
  }

  Reading diagnoseEnd() {
    if (!exitsWithoutInput()) {
      return fail("closed its standard output; keep it open until the input ends");
    }
    readErrors();
    return fail(howItEnded(child_->kill()), /*isRepeatable=*/true);
  }

  // A buffered stream is flushed at exit, so ending the input tells the causes apart.
  Reading diagnoseSilence() {
    const std::string limit = std::to_string(timeout_.count()) + " s";
    if (consumed_ < output_.size() && output_.back() == '}') {
      return fail("did not finish a line within " + limit +
                  "; end every message with a newline, and flush standard output");
    }
    const std::size_t before = output_.size();
    if (!exitsWithoutInput()) {
      return fail("did not finish a step within " + limit +
                  "; look for an endless loop or a blocking call, or raise --timeout if "
                  "the command is slow to start");
    }
    if (output_.size() > before) {
      return fail("was silent for " + limit +
                  ", and wrote only when its input ended; flush standard output after "
                  "each `done`");
    }
    return fail("waited " + limit +
                " for more input without writing `done`; end every step with `done`, "
                "and flush standard output");
  }

  // Lets the process exit by itself if it does, because a killed `go run` would leave its
  // temporary files behind.
  void stop() {
    static std::atomic<bool> isWorthWaiting = true;
    if (child_ && isWorthWaiting && !exitsWithoutInput()) isWorthWaiting = false;
    child_.reset();
    output_.clear();
    errors_.clear();
    consumed_ = 0;
  }

  const std::vector<std::string> command_;
  const seconds timeout_;
  std::optional<Child> child_;
  bool isReusable_ = false;
  bool isFirstLine_ = true;

  std::string output_;
  std::size_t consumed_ = 0;  // the bytes of output_ that `read` has returned
  std::string errors_;
  std::size_t droppedErrorBytes_ = 0;
  nanoseconds waited_{};
};

class ProcessCluster : public Cluster {
 public:
  ProcessCluster(const std::vector<std::string>& command, seconds timeout) {
    for (int index = 0; index < kMaxNodes; ++index) nodes_.emplace_back(command, timeout);
  }

  Node& node(int index) override { return nodes_.at(static_cast<std::size_t>(index)); }

 private:
  std::deque<ProcessNode> nodes_;
};

}  // namespace

std::unique_ptr<Cluster> newProcessCluster(const std::vector<std::string>& command,
                                           seconds timeout) {
  return std::make_unique<ProcessCluster>(command, timeout);
}

}  // namespace raftcheck
