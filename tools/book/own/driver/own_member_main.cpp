// The driver of `./book own run`: one member of a small key-value store that runs on the
// Raft of your tree. Raft has no clock, disk or network, so the driver supplies them.
// It has one thread. Start reading at `Member::run`.
//
// Tested by tools/book/checks/own_run.py.
#include <sys/resource.h>

#include <csignal>
#include <iostream>
#include <thread>

#include "core.hpp"
#include "disk.hpp"
#include "events.hpp"
#include "http.hpp"
#include "network.hpp"
#include "store.hpp"

namespace driver {

constexpr auto kTickInterval = 100ms;
constexpr auto kPollInterval = 10ms;
constexpr rlim_t kMaxFileBytes = 100'000'000;  // limits the saved state

// Set by SIGUSR1, with which the page makes this member campaign.
volatile std::sig_atomic_t shouldCampaign = 0;

struct Options {
  raft::NodeId id;
  std::string path;        // the beginning of the names of this member's files
  std::string noCommit;    // the response to clients if the stage cannot commit, or ""
  std::vector<int> ports;  // one per member: TCP for clients, and UDP for peers
};

class Member {
 public:
  explicit Member(const Options& options)
      : disk_(options.path + ".state", options.ports.size()),
        events_(options.path + ".events"),
        network_(options.id, options.ports, events_),
        http_(options.ports.at(options.id - 1)),
        node_({.id = options.id,
               .storage = disk_.storage(),
               .maxSizePerMsg = kMaxDatagramBytes / 2,
               .seed = static_cast<std::uint64_t>(getpid()),
               .logger = [](raft::Level,
                            const std::string& line) { std::cerr << line << '\n'; }}),
        store_(options.noCommit) {}

  /// Passes time, messages and requests to Raft, and does the work that results.
  [[noreturn]] void run() {
    for (auto nextTick = Clock::now();; std::this_thread::sleep_for(kPollInterval)) {
      if (shouldCampaign) {
        shouldCampaign = 0;
        std::ignore = node_.campaign();
      } else if (Clock::now() >= nextTick) {
        nextTick = Clock::now() + kTickInterval;
        node_.tick();
      }
      store_.proposeWaiting(node_);
      processReady();
      while (const auto m = network_.receive()) {
        std::ignore = node_.step(*m);  // Raft may drop a message, as the network may
        processReady();
      }
      network_.deliver();
      for (const Request& request : http_.receive()) serve(request);
    }
  }

 private:
  // Saves before it sends, so that a crash cannot undo a vote or an acknowledgement.
  void processReady() {
    while (node_.hasReady()) {
      const raft::Ready rd = node_.ready();
      disk_.save(rd.hardState, rd.entries);
      if (rd.softState) role_ = rd.softState->raftState;
      events_.state(role_, node_.term(), disk_.entries());
      for (const raftpb::Message& m : rd.messages) network_.send(m);
      for (const raftpb::Entry& entry : rd.committedEntries) {
        events_.applied(entry, node_.term());
        store_.apply(entry);
      }
      node_.advance(rd);
    }
  }

  void serve(const Request& request) {
    if (request.path != "/status") return store_.serve(request);
    request.respond(200,
                    base::text(R"({"id":")", node_.id(), R"(","lead":")", node_.lead(),
                               R"(","raftState":")", roleName(role_), R"(","term":)",
                               node_.term(), R"(,"commit":)", disk_.hardState().commit,
                               R"(,"applied":)", store_.applied(), "}\n"));
  }

  Disk disk_;
  Events events_;
  Network network_;
  HttpServer http_;
  Core node_;
  Store store_;
  raft::StateType role_ = raft::StateType::StateFollower;
};

}  // namespace driver

int main(int argc, char** argv) {
  std::vector<std::string> args(argv + 1, argv + argc);
  if (!args.empty() && args.back() == "--campaign") {
    driver::shouldCampaign = 1;
    args.pop_back();
  }
  if (args.size() < 4) {
    std::cerr << "usage: own_member ID PATH NO_COMMIT_TEXT PORT... [--campaign]\n";
    return 2;
  }
  driver::Options options{std::stoul(args[0]), args[1], args[2], {}};
  for (std::size_t i = 3; i < args.size(); ++i)
    options.ports.push_back(std::stoi(args[i]));

  std::signal(SIGUSR1, [](int) { driver::shouldCampaign = 1; });
  std::setbuf(stdout, nullptr);  // a crash must not lose what your code has printed
  const rlimit limit{driver::kMaxFileBytes, driver::kMaxFileBytes};
  setrlimit(RLIMIT_FSIZE, &limit);
  driver::Member(options).run();
}
