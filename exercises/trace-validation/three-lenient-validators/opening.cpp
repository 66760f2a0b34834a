// Three lenient validators: tests of AckSpec.
#include <gtest/gtest.h>

#include "sim/ack_spec.hpp"

using sim::firstRejectedLine;

sim::TraceLine append(raft::Index index, unsigned entries, raft::Index commit = 10) {
  return {.event = "ReceiveAppendEntriesRequest",
          .node = 2,
          .commit = commit,
          .message = {.type = "MsgApp", .term = 1, .index = index, .entries = entries}};
}

sim::TraceLine ack(raft::Index index) {
  return {.event = "ReceiveAppendEntriesResponse",
          .node = 1,
          .message = {.type = "MsgAppResp", .from = 2, .term = 1, .index = index}};
}

TEST(Validator, AcceptsACorrectAcknowledgement) {
  EXPECT_EQ(firstRejectedLine({append(10, 2), ack(12)}), 0U);
}
