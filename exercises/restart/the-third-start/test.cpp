// The third start: a member lives three times.
#include <gtest/gtest.h>

#include <string>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

using server::Member;

constexpr server::Limits kLimits = {.snapshotCount = 5, .segmentSize = 65'536};

// From a start to a kill. Adds some notes; answers all that there are.
std::string live(fs::MemoryDisk& disk, const std::string& notes) {
  server::Notes application;
  Member member = *Member::open(disk, 1, application, kLimits);
  raft::RawNode node(member.config());
  const auto work = [&] { return carryOut(node, member, [](const raftpb::Message&) {}); };
  if (member.isNew()) node.bootstrap({{.id = 1}});
  EXPECT_FALSE(work());
  EXPECT_FALSE(node.campaign());
  EXPECT_FALSE(work());
  EXPECT_EQ(node.lead(), 1U) << "no member leads";
  for (const char note : notes) {
    (void)node.propose(std::string(1, note));
    EXPECT_FALSE(work());
  }
  return application.save();
}

// INV-RESTART-2
TEST(Member, LivesAsOftenAsItMust) {
  fs::MemoryDisk disk;
  EXPECT_EQ(live(disk, "abcdef"), "a\nb\nc\nd\ne\nf\n");
  EXPECT_EQ(live(disk, "ghijkl"), "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\n");
  EXPECT_EQ(live(disk, "m"), "a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk\nl\nm\n");
}

}  // namespace
