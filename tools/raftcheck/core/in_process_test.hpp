// A cluster whose nodes are functions in the test's process.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <string>
#include <utility>

#include "raftcheck/core/node.hpp"

namespace raftcheck::test {

using Lines = std::deque<std::string>;
/// One life of a node: it takes an input line and appends the output lines.
using Program = std::function<void(std::string_view, Lines&)>;
/// Starts a life. The argument is false if a real node would be a new process.
using Starter = std::function<Program(bool isReset)>;

/// A node that writes nothing more counts as hung.
class InProcessCluster : public Cluster {
 public:
  explicit InProcessCluster(const Starter& starter) {
    for (Member& member : members_) member.starter = starter;
  }

  Node& node(int index) override { return members_[static_cast<std::size_t>(index)]; }

 private:
  struct Member : Node {
    void start(bool mayReset) override { program = starter(mayReset); }
    void write(std::string_view line) override { program(line, lines); }
    Reading read() override {
      if (lines.empty()) return {.accident = "did not finish its step"};
      Reading reading = {std::move(lines.front())};
      lines.pop_front();
      return reading;
    }
    Leftovers finishStep(bool /*isRecorded*/) override {
      Leftovers leftovers = {.unread = lines.empty() ? "" : lines.front()};
      lines.clear();
      return leftovers;
    }

    Starter starter;
    Program program;
    Lines lines;
  };

  std::array<Member, kMaxNodes> members_;
};

}  // namespace raftcheck::test
