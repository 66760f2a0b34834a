// simulate: runs seeds and reports how many passed. `./book simulate` calls it.
//
//   simulate FIRST LAST [EVENTS]      runs the seeds, and prints one line of JSON
//   simulate --shrink SEED [EVENTS]   runs one seed, and prints a minimized scenario that
//                                     violates the same invariant
//   simulate --trace SEED [LINES]     prints a trace for etcd's TLA+ specification
//
// A failed assertion in the core ends the process, so the seeds run in a child process,
// which records its progress in shared memory.
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run.hpp"
#include "sim/traced_run.hpp"

namespace {

constexpr std::size_t kEvents = 3000;
constexpr std::size_t kLines = 300;
constexpr const char* kStopped = "the core broke an invariant of its own, and stopped";

// The results that a child process writes to shared memory.
struct Report {
  std::uint64_t seed = 0;
  std::uint64_t seeds = 0;
  std::uint64_t events = 0;
  std::uint64_t committed = 0;
  sim::Sights sights = {};
  char complaint[300] = {};
};

Report& shared() {
  void* const place = mmap(nullptr, sizeof(Report), PROT_READ | PROT_WRITE,
                           MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (place == MAP_FAILED) std::abort();
  return *new (place) Report;
}

// Runs `work` in a child process. Returns false if the child did not exit successfully.
template <class Work>
bool inChild(const Work& work) {
  std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    work();
    _exit(0);
  }
  int status = 0;
  waitpid(child, &status, 0);
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

void complain(Report& report, std::string_view complaint) {
  complaint.copy(report.complaint, sizeof(report.complaint) - 1);
}

int playAll(std::uint64_t first, std::uint64_t last, std::size_t events) {
  Report& report = shared();
  const bool lived = inChild([&] {
    for (report.seed = first; report.seed <= last; ++report.seed) {
      const sim::Outcome outcome = sim::play(report.seed, events);
      ++report.seeds;
      report.events += outcome.events;
      report.committed += outcome.committed;
      report.sights.add(outcome.sights);
      if (outcome.complaint.empty()) continue;
      complain(report, outcome.complaint);
      return;
    }
  });
  if (!lived) complain(report, kStopped);
  const bool failed = report.complaint[0] != 0;
  std::printf("{\"seeds\": %llu, \"events\": %llu, \"committed\": %llu, ",
              static_cast<unsigned long long>(report.seeds),
              static_cast<unsigned long long>(report.events),
              static_cast<unsigned long long>(report.committed));
  if (failed) {
    std::printf("\"failed\": %llu, \"complaint\": \"%s\", ",
                static_cast<unsigned long long>(report.seed), report.complaint);
  }
  std::printf("\"sights\": {");
  for (std::size_t n = 0; n < sim::kNames.size(); ++n) {
    std::printf("%s\"%s\": %llu", n == 0 ? "" : ", ", std::string(sim::kNames[n]).c_str(),
                static_cast<unsigned long long>(report.sights.count(n)));
  }
  std::printf("}}\n");
  return failed ? 1 : 0;
}

// Returns whether two violations name the same invariant: the letters before the colon.
bool isSame(std::string_view one, std::string_view other) {
  return one.substr(0, 3) == other.substr(0, 3);
}

// Returns the events of a seed, up to the event that failed. The core may abort at that
// event, so a child process sends each event through a pipe before executing it.
std::vector<sim::Op> opsOf(std::uint64_t seed, std::size_t events,
                           std::string& complaint) {
  int ends[2] = {};
  if (pipe(ends) != 0) std::abort();
  Report& report = shared();
  std::vector<sim::Op> ops;
  std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    const sim::Outcome outcome = sim::play(seed, events, [&](const sim::Op& op) {
      if (write(ends[1], &op, sizeof op) != sizeof op) _exit(1);
    });
    complain(report, outcome.complaint);
    _exit(0);
  }
  close(ends[1]);
  for (sim::Op op; read(ends[0], &op, sizeof op) == sizeof op;) {
    ops.push_back(op);
    if (op == sim::kAnew) ops.clear();
  }
  int status = 0;
  waitpid(child, &status, 0);
  complaint = status == 0 ? report.complaint : kStopped;
  return ops;
}

int shrinkOne(std::uint64_t seed, std::size_t events) {
  std::string complaint;
  std::vector<sim::Op> ops = opsOf(seed, events, complaint);
  if (complaint.empty()) {
    std::fprintf(stderr, "seed %llu breaks nothing\n",
                 static_cast<unsigned long long>(seed));
    return 1;
  }
  sim::Shape shape = sim::shapeOf(seed);
  bool recovers = false;
  Report& report = shared();
  const auto fails = [&](const std::vector<sim::Op>& some) {
    report = {};
    const bool lived =
        inChild([&] { complain(report, sim::replay(shape, some, recovers).complaint); });
    return isSame(lived ? report.complaint : kStopped, complaint);
  };
  recovers = !fails(ops);  // the failure occurred during recovery
  ops = sim::shrink(std::move(ops), fails);
  // If the bug is in the core, plain nodes reproduce it, and a scenario can express the
  // run.
  const sim::Shape whole = std::exchange(shape, sim::sayable(shape));
  if (fails(ops)) {
    ops = sim::shrink(std::move(ops), fails);
  } else {
    shape = whole;
  }
  std::printf("# Seed %llu: %s\n\n", static_cast<unsigned long long>(seed),
              complaint.c_str());
  inChild([&] {
    sim::Scribe scribe(shape, [](const std::string& text) {
      std::fputs(text.c_str(), stdout);
      std::fflush(stdout);
    });
    sim::replay(shape, ops, recovers, &scribe);
  });
  return 0;
}

int traceOne(std::uint64_t seed, std::size_t lines) {
  sim::trace(seed, lines, [](const std::string& line) {
    std::puts(line.c_str());
    std::fflush(stdout);  // the core may abort at the next event
  });
  return 0;
}

}  // namespace

int main(int count, char** words) {
  const auto number = [&](int n, std::uint64_t otherwise) {
    return n < count ? std::strtoull(words[n], nullptr, 10) : otherwise;
  };
  if (count >= 3 && std::string_view(words[1]) == "--shrink") {
    return shrinkOne(number(2, 1), number(3, kEvents));
  }
  if (count >= 3 && std::string_view(words[1]) == "--trace") {
    return traceOne(number(2, 1), number(3, kLines));
  }
  if (count >= 3) return playAll(number(1, 1), number(2, 1), number(3, kEvents));
  std::fprintf(stderr,
               "simulate FIRST LAST [EVENTS] | simulate --shrink SEED [EVENTS] | "
               "simulate --trace SEED [LINES]\n");
  return 2;
}
