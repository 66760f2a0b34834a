// The syntax of propose-conf-change. testdata/interaction tests its effects.
#include <gtest/gtest.h>

#include <string>

#include "rafttest/ask_test.hpp"

namespace {

using rafttest::InteractionEnv;

// Returns the directive's output, or its error if it was rejected.
std::string reply(InteractionEnv& env, const std::string& lines) {
  const rafttest::Answer answer = rafttest::ask(env, lines);
  return answer.complaint.empty() ? answer.said : answer.complaint;
}

class ProposeConfChange : public testing::Test {
 protected:
  ProposeConfChange() {
    reply(env_, "log-level none");
    reply(env_, "add-nodes 3 voters=(1,2,3) index=10");
    reply(env_, "campaign 1");
    reply(env_, "stabilize");
  }
  std::string propose(const std::string& options, const std::string& changes) {
    return reply(env_, "propose-conf-change 1" + options + "\n" + changes);
  }
  std::string log() {
    reply(env_, "stabilize");
    reply(env_, "log-level info");
    return reply(env_, "raft-log 1");
  }

  InteractionEnv env_;
};

TEST_F(ProposeConfChange, ProposesConfChangeV2UnlessV1IsRequested) {
  EXPECT_EQ(propose("", "l3"), "ok");
  reply(env_, "stabilize");
  EXPECT_EQ(propose(" v1=true", "r3"), "ok");
  EXPECT_EQ(
      log(),
      "1/11 EntryNormal \"\"\n1/12 EntryConfChangeV2 l3\n1/13 EntryConfChange r3\n");
}

TEST_F(ProposeConfChange, ReportsInvalidArguments) {
  EXPECT_EQ(propose("", "v"), "unknown token v");
  EXPECT_EQ(propose(" transition=slow", "v"), "unknown transition slow");
  EXPECT_EQ(propose(" v1=true", "v4 v5"),
            "v1 conf change can only have one operation and no transition");
  EXPECT_EQ(propose(" v2=true", "v4"), "unknown command v2");
  EXPECT_EQ(propose(" v1=maybe transition=slow", "v4"),
            "strconv.ParseBool: parsing \"maybe\": invalid syntax");
}

#if STAGE >= JOINT
#else
TEST_F(ProposeConfChange, RejectsJointChangesBeforeTheJointStage) {
  const std::string later =
      "f.txt:1: propose-conf-change: changing several members comes with the stage JOINT";
  EXPECT_EQ(propose("", "v4 v5"), later);
  EXPECT_EQ(propose("", ""), later);
  EXPECT_EQ(propose(" transition=explicit", "v4"), later);
}
#endif

}  // namespace
