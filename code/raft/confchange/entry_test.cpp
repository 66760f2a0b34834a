#include "raft/confchange/entry.hpp"

#include <gtest/gtest.h>

#include "raftpb/codec.hpp"

namespace {

using namespace raft::confchange;
using raftpb::ConfChange;
using raftpb::ConfChangeV2;
using raftpb::Entry;
using raftpb::EntryType;
using enum raftpb::ConfChangeType;

const ConfChange kOlder = {
    .type = ConfChangeAddLearnerNode, .nodeId = 4, .context = "an address"};
const ConfChangeV2 kNewer = {.changes = {{ConfChangeAddLearnerNode, 4}},
                             .context = "an address"};

TEST(ConfChangeEntry, BothFormatsDecodeAsConfChangeV2) {
  EXPECT_EQ(entryOf(kOlder).type, EntryType::EntryConfChange);
  EXPECT_EQ(entryOf(kNewer).type, EntryType::EntryConfChangeV2);
  EXPECT_EQ(changeIn(entryOf(kOlder)), kNewer);
  EXPECT_EQ(changeIn(entryOf(kNewer)), kNewer);
}

TEST(ConfChangeEntry, NormalEntryContainsNoChange) {
  EXPECT_EQ(changeIn({}), std::nullopt);
  EXPECT_EQ(changeIn({.data = marshal(kNewer)}), std::nullopt);
}

// An empty ConfChange adds node 0, which is ignored; an empty ConfChangeV2 has no
// changes.
TEST(ConfChangeEntry, EmptyDataDecodesAsTheDefaultChange) {
  EXPECT_EQ(changeIn({.type = EntryType::EntryConfChange}),
            (ConfChangeV2{.changes = {{ConfChangeAddNode, 0}}}));
  EXPECT_EQ(changeIn({.type = EntryType::EntryConfChangeV2}), ConfChangeV2());
}

TEST(ConfChangeEntryDeathTest, UndecodableChangeAborts) {
  const Entry broken = {.type = EntryType::EntryConfChangeV2, .data = "\x12\x7f"};
  EXPECT_FALSE(isReadable(broken));
  EXPECT_TRUE(isReadable(entryOf(kNewer)));
  EXPECT_DEATH(std::ignore = changeIn(broken), "says how");
}

TEST(ConfChangeEntry, IsDescribedAsEtcdsLogDoes) {
  EXPECT_EQ(describe(kNewer),
            "transition:ConfChangeTransitionAuto "
            "changes:{type:ConfChangeAddLearnerNode node_id:4} context:\"an address\"");
  EXPECT_EQ(describe({}), "transition:ConfChangeTransitionAuto");
}

}  // namespace
