#include <atomic>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <iostream>

#include "raftembed/replica.hpp"

namespace fs = std::filesystem;
using namespace std::chrono_literals;

void print(const std::string& line) {
  std::cout << line + "\n" << std::flush;
}

struct Counter final : raftembed::StateMachine {
  std::string apply(std::string_view amount) override {
    value += std::strtoull(std::string(amount).c_str(), nullptr, 10);
    return std::to_string(value);
  }
  SnapshotWriter snapshot() override {
    return [copy = value.load()](std::ostream& out) { return bool(out << copy); };
  }
  bool restore(std::istream& in) override {
    std::uint64_t saved = 0;
    if (in >> saved) value = saved;
    return !in.fail();
  }
  void onLeadership(bool isLeader) override { print(isLeader ? "leader" : "follower"); }
  void onFatalError(const std::string& message) override { print("fatal: " + message); }

  std::atomic<std::uint64_t> value = 0;  // main() reads it while apply() runs
};

// Only a rejected command may be submitted again.
void report(const raftembed::Reply& reply) {
  if (reply.isApplied()) return print("applied " + reply.result);
  const bool isRejected = reply.outcome == raftembed::Outcome::Rejected;
  print((isRejected ? "rejected: " : "unknown: ") + reply.error);
}

int main(int argc, char** argv) {
  if (argc < 3) {
    print("usage: counter OWN_PORT PORT...");
    return 2;
  }
  const std::string host = "http://127.0.0.1:";
  raftembed::Options options{.directory = fs::path("counter-data") / argv[1],
                             .url = host + argv[1],
                             .heartbeatInterval = 20ms,  // short, for a single machine
                             .electionTimeout = 200ms,
                             .requestTimeout = 250ms,
                             .snapshotCount = 100};
  for (int i = 2; i < argc; ++i) options.peers.push_back(host + argv[i]);

  Counter counter;
  const auto [replica, error] = raftembed::Replica::open(options, counter);
  if (!replica) {
    print(error);
    return 1;
  }
  for (std::string word; std::cin >> word;) {
    if (word == "get") {
      const raftembed::Reply read = replica->readBarrier();
      print(read.isApplied() ? "value " + std::to_string(counter.value)
                             : "rejected: " + read.error);
    } else if (const auto rejection = replica->submit(word, report)) {
      report(*rejection);
    }
  }
}
