// Helpers for tests that run directives on an InteractionEnv one at a time.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "rafttest/datadriven.hpp"
#include "rafttest/interaction_env.hpp"

namespace rafttest {

/// The result of a directive: its output, or the error that rejected it.
struct Answer {
  std::string said;
  std::string complaint;
};

/// Runs one directive. Any further lines in `lines` are the directive's input.
inline Answer ask(InteractionEnv& env, const std::string& lines) {
  const Script script = parse("f.txt", lines + "\n----\n");
  EXPECT_EQ(script.complaint, "") << lines;
  Directive d = script.directives.at(0);
  std::string said = env.handle(d);
  return {std::move(said), d.complaint};
}

/// Runs one directive, expects it to be accepted, and returns its output.
inline std::string say(InteractionEnv& env, const std::string& lines) {
  const Answer answer = ask(env, lines);
  EXPECT_EQ(answer.complaint, "") << lines;
  return answer.said;
}

}  // namespace rafttest
