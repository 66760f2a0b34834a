// The parser is handwritten because a reader waits for this program's first build, and
// CLI11 alone takes longer to compile than the rest of the driver.
#include "raftcheck/driver/arguments.hpp"

#include <algorithm>
#include <charconv>
#include <optional>
#include <set>
#include <string_view>

#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

class ArgumentParser {
 public:
  explicit ArgumentParser(const std::vector<std::string>& words) : words_(words) {}

  Arguments parse() {
    while (next_ < words_.size() && words_[next_].starts_with('-')) {
      const std::string& word = words_[next_++];
      if (word == "--") break;
      const std::size_t equals = word.find('=');
      option_ = word.substr(0, equals);
      if (equals != std::string::npos) attached_ = word.substr(equals + 1);
      parseOption();
      if (attached_) reject(option_ + " takes no value");
      attached_.reset();
      seen_.insert(option_);
    }
    result_.operands.assign(words_.begin() + static_cast<long>(next_), words_.end());
    checkCombinations();
    return result_;
  }

 private:
  using Action = Arguments::Action;

  void parseOption() {
    if (option_ == "--until") {
      parseMilestone();
    } else if (option_ == "--runs") {
      result_.runs = number(1, 1'000'000'000);
    } else if (option_ == "--seed") {
      result_.firstSeed = number(0, 1'000'000'000'000'000);
    } else if (option_ == "--jobs") {
      result_.jobs = static_cast<unsigned>(number(1, 256));
    } else if (option_ == "--timeout") {
      result_.timeout = std::chrono::seconds(number(1, 86'400));
    } else if (option_ == "--nodes") {
      const std::string size = value();
      if (size != "1" && size != "3" && size != "5") reject("--nodes must be 1, 3 or 5");
      result_.options.nodes = size[0] - '0';
    } else if (option_ == "--assume-features") {
      result_.options.assumesFeatures = true;
    } else if (option_ == "--fresh") {
      result_.options.ignoresReset = true;
    } else if (option_ == "--ignore-state") {
      result_.options.ignoresState = true;
    } else if (option_ == "--json") {
      result_.isJson = true;
    } else if (option_ == "--out") {
      result_.out = value();
    } else if (option_ == "--replay") {
      result_.scheduleFile = value();
    } else if (option_ == "--go-lab") {
      result_.goLab = value();
    } else if (option_ == "--new") {
      result_.language = value();
    } else if (option_ != "--help" && option_ != "-h" && option_ != "--version") {
      reject("there is no option " + option_);
    }
  }

  void parseMilestone() {
    const std::string name = value();
    result_.options.until = milestoneNamed(name);
    if (result_.options.until) return;
    std::string names;
    for (std::string_view known : kMilestoneNames) (names += ", ") += known;
    reject("there is no milestone " + name + "; the milestones are" + names.substr(1));
  }

  void checkCombinations() {
    if (seen_.contains("--help") || seen_.contains("-h")) {
      result_ = {.action = Action::Help};
    } else if (seen_.contains("--version")) {
      result_.action = Action::Version;
    } else if (seen_.contains("--new")) {
      result_.action = Action::NewStarter;
      if (seen_.size() > 1 || result_.operands.size() != 1 ||
          result_.operands[0].empty()) {
        reject("--new takes only a language and a directory, as in --new python my-raft");
      }
    } else if (seen_.contains("--go-lab") && !result_.operands.empty()) {
      reject("--go-lab builds the node itself; omit " + shellWords(result_.operands));
    } else if (seen_.contains("--replay")) {
      result_.action = Action::Replay;
      for (std::string fixed : {"--runs", "--seed", "--until", "--nodes",
                                "--assume-features", "--fresh", "--ignore-state"}) {
        if (!seen_.contains(fixed)) continue;
        reject(fixed +
               " cannot be combined with --replay, which runs one saved schedule");
      }
    } else if (result_.options.assumesFeatures && !result_.options.until) {
      reject("--assume-features requires --until");
    } else if (result_.options.ignoresState &&
               (result_.options.until == Milestone::Elections ||
                result_.options.until == Milestone::Replication)) {
      reject("--ignore-state cannot test a milestone that needs state reports");
    }
  }

  std::string value() {
    std::string text;
    if (attached_) {
      text = *attached_;
      attached_.reset();
    } else if (next_ < words_.size() && !words_[next_].starts_with("--")) {
      text = words_[next_++];
    }
    if (text.empty()) reject(option_ + " needs a value");
    return text;
  }

  std::uint64_t number(std::uint64_t min, std::uint64_t max) {
    const std::string text = value();
    const char* const end = text.data() + text.size();
    std::uint64_t parsed = 0;
    const auto [rest, error] = std::from_chars(text.data(), end, parsed);
    if (error != std::errc() || rest != end || parsed < min || parsed > max) {
      reject(option_ + " must be a whole number from " + std::to_string(min) + " to " +
             std::to_string(max) + ", not " + text);
    }
    return parsed;
  }

  void reject(const std::string& mistake) {
    if (result_.error.empty()) result_.error = printable(mistake);
  }

  const std::vector<std::string>& words_;
  std::size_t next_ = 0;
  std::string option_;
  std::optional<std::string> attached_;  // the text after "=" in --runs=5
  std::set<std::string> seen_;
  Arguments result_;
};

}  // namespace

Arguments parseArguments(const std::vector<std::string>& words) {
  return ArgumentParser(words).parse();
}

}  // namespace raftcheck
