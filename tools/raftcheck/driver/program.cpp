#include "raftcheck/driver/program.hpp"

#include <fcntl.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <utility>
#include <vector>

#include "raftcheck/core/check.hpp"
#include "raftcheck/driver/arguments.hpp"
#include "raftcheck/driver/embedded.hpp"
#include "raftcheck/driver/files.hpp"
#include "raftcheck/driver/go_lab.hpp"
#include "raftcheck/driver/guardian.hpp"
#include "raftcheck/driver/parallel.hpp"
#include "raftcheck/driver/process_node.hpp"
#include "raftcheck/driver/progress.hpp"
#include "raftcheck/driver/result.hpp"
#include "raftcheck/driver/text.hpp"

namespace raftcheck {
namespace {

int refuse(const std::string& message) {
  printError(message);
  return 2;
}

// Each node needs three pipes. If a standard stream were closed, a pipe would take its
// number, and a node would receive the wrong stream.
void reserveDescriptors(unsigned jobs) {
  for (int stream = 0; stream < 3; ++stream) {
    if (fcntl(stream, F_GETFD) < 0) open("/dev/null", O_RDWR);
  }
  rlimit limit{};
  getrlimit(RLIMIT_NOFILE, &limit);
  const rlim_t needed = 64 + rlim_t{jobs} * 3 * (kMaxNodes + 1);
  limit.rlim_cur = std::max(limit.rlim_cur, std::min(needed, limit.rlim_max));
  setrlimit(RLIMIT_NOFILE, &limit);
}

Outcome runSeeds(const Arguments& arguments, const Plan& plan, Cluster& first,
                 const MakeCluster& makeCluster, ProgressLine& progress) {
  std::vector<std::unique_ptr<Cluster>> others;
  for (unsigned job = 1; job < arguments.jobs; ++job) others.push_back(makeCluster());
  return runInParallel(
      arguments.runs, arguments.jobs,
      [&](unsigned job, std::uint64_t index) {
        return runSeed(job == 0 ? first : *others[job - 1], plan,
                       arguments.firstSeed + index);
      },
      [&](std::uint64_t done) { progress.updateBar(done, arguments.runs); });
}

// The test has already failed, so shrinking may use `reset` even with --fresh. For a node
// without `reset`, --fresh limits the replays, because a sandbox is slow to start.
Failure shrinkQuickly(Cluster& cluster, Plan plan, const Failure& failure,
                      ProgressLine& progress) {
  constexpr int kMaxFreshReplays = 50;
  const bool isLimited = plan.options.ignoresReset && !plan.declared.reset;
  plan.options.ignoresReset = false;
  int replays = 0;
  return shrink(cluster, plan, failure, [&](std::size_t events) {
    progress.update("Found a failure; shrinking it: " + withCommas(events) + " events");
    return !isLimited || ++replays <= kMaxFreshReplays;
  });
}

Verdict test(const Arguments& arguments, const std::optional<Schedule>& saved,
             const MakeCluster& makeCluster) {
  ProgressLine progress;
  progress.show("Starting the node");
  const std::unique_ptr<Cluster> cluster = makeCluster();
  auto [plan, failure] = prepare(*cluster, saved ? saved->options : arguments.options);
  Verdict verdict{.plan = plan};
  if (!failure && saved) {
    Recording recording = replay(*cluster, plan, *saved);
    verdict.statistics = {.runs = 1, .steps = recording.steps.size()};
    if (recording.failure) verdict.failed = std::move(recording);
    return verdict;
  }
  if (!failure) {
    Outcome outcome = runSeeds(arguments, plan, *cluster, makeCluster, progress);
    verdict.statistics = outcome.statistics;
    if (!outcome.failure) return verdict;
    failure = std::move(outcome.failure);
  }
  failure = shrinkQuickly(*cluster, plan, *failure, progress);
  progress.show("Confirming the failure in fresh processes");
  verdict.failed = confirm(*cluster, plan, *failure);
  return verdict;
}

std::string replayCommand(const std::string& name, const Arguments& arguments) {
  const Arguments defaults;
  std::vector<std::string> words = ownCommand(name, true);
  words.insert(words.end(), {"--replay", schedulePath(arguments.out)});
  if (arguments.out != defaults.out) words.insert(words.end(), {"--out", arguments.out});
  if (arguments.timeout != defaults.timeout) {
    words.insert(words.end(), {"--timeout", std::to_string(arguments.timeout.count())});
  }
  if (!arguments.goLab.empty()) words.insert(words.end(), {"--go-lab", arguments.goLab});
  if (!arguments.operands.empty()) words.emplace_back("--");
  words.insert(words.end(), arguments.operands.begin(), arguments.operands.end());
  return shellWords(words);
}

// A run in which the nodes only started has nothing to watch or to replay, and neither
// has one that ended at an unsupported design.
bool isWorthSaving(const Recording& recording) {
  if (recording.failure->rule == Rule::Unsupported) return false;
  return !recording.schedule.events.empty() || recording.endingStep;
}

int testAndReport(const std::string& name, Arguments arguments, MakeCluster makeCluster) {
  if (makeCluster && !arguments.operands.empty()) {
    return refuse("this program contains its node; omit " +
                  shellWords(arguments.operands));
  }
  const bool isGoLab = !arguments.goLab.empty();
  if (makeCluster && isGoLab) {
    return refuse("this program contains its node; omit --go-lab");
  }
  if (!makeCluster && !isGoLab && arguments.operands.empty()) {
    return refuse("name the command that starts your node, as in: " +
                  shellWords(ownCommand(name, true)) + " -- python3 node.py");
  }
  std::string error = checkWritable(arguments.out);
  if (!error.empty()) return refuse(error + "; name another directory with --out");
  std::optional<Schedule> saved;
  if (arguments.action == Arguments::Action::Replay) {
    saved = readSchedule(arguments.scheduleFile, error);
    if (!saved) return refuse(error + "; name the schedule.json of an earlier failure");
  }
  if (arguments.jobs == 0) arguments.jobs = processorCount();
  std::string goLabNode;
  if (!makeCluster) {
    reserveDescriptors(arguments.jobs);
    // Otherwise each Python process iterates over a set of strings in another order.
    setenv("PYTHONHASHSEED", "0", /*overwrite=*/0);
    if (isGoLab) {
      Options options = saved ? saved->options : arguments.options;
      // A replay cannot follow the node's advice to use --ignore-state.
      if (saved) options.ignoresState = true;
      goLabNode = buildGoLab(arguments.goLab, options, error);
      if (!error.empty()) return refuse(error);
    }
    if (!guardian::start()) return refuse("cannot start a process; check `ulimit -u`");
    makeCluster = [&] {
      if (isGoLab) return newGoLabCluster(goLabNode, arguments.timeout);
      return newProcessCluster(arguments.operands, arguments.timeout);
    };
  }

  TestResult result{.verdict = test(arguments, saved, makeCluster)};
  if (isGoLab && result.verdict.failed) adaptToGoLab(*result.verdict.failed);
  if (result.verdict.failed && isWorthSaving(*result.verdict.failed)) {
    result.replayCommand = replayCommand(name, arguments);
    result.files =
        writeFailure(arguments.out, *result.verdict.failed, result.replayCommand);
    if (isGoLab && result.files.error.empty()) saveGoLabNode(goLabNode, result.files);
  }
  error = result.files.error;
  if (!error.empty()) result.files = {};
  printResult(arguments, result);
  if (!error.empty()) return refuse(error + "; name another directory with --out");
  return exitStatusOf(result.verdict);
}

int newStarter(const std::string& name, const Arguments& arguments) {
  const std::string& directory = arguments.operands[0];
  std::string error;
  const std::optional<std::string> test = writeStarter(
      arguments.language, directory, shellWords(ownCommand(name, false)), error);
  if (!test) return refuse(error);
  std::printf("Wrote the starter and its README.md. Test the first milestone:\n\n");
  if (directory != ".")
    std::printf("  cd %s\n", printable(shellWords({directory})).c_str());
  std::printf("  %s\n", printable(*test).c_str());
  return 0;
}

}  // namespace

int runProgram(int argc, const char* const* argv, MakeCluster makeCluster) {
  const std::string name = argv[0];
  const Arguments arguments = parseArguments({argv + 1, argv + argc});
  int status = 0;
  if (!arguments.error.empty()) {
    status = refuse(arguments.error + "; see --help");
  } else if (arguments.action == Arguments::Action::Help) {
    std::fputs(std::string(embeddedFiles().at("driver/help.txt")).c_str(), stdout);
  } else if (arguments.action == Arguments::Action::Version) {
    std::puts("raftcheck " RAFTCHECK_VERSION);
  } else if (arguments.action == Arguments::Action::NewStarter) {
    status = newStarter(name, arguments);
  } else {
    status = testAndReport(name, arguments, std::move(makeCluster));
  }
  if (std::fflush(stdout) != 0 && errno != EPIPE) {
    return refuse("cannot write to standard output; check the free disk space");
  }
  return status;
}

}  // namespace raftcheck
