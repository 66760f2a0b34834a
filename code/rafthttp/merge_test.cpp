#include "rafthttp/merge.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <string>
#if STAGE >= PLANTED_BUGS
#include "rafthttp/arriving_snapshot.hpp"
#include "rafthttp/heard_test.hpp"
#include "rafthttp/leaving_snapshot.hpp"
#endif

namespace rafthttp {
namespace {

TEST(Merge, SplitReturnsBothParts) {
  for (const Halves halves : {Halves{"members", "state"}, Halves{"members", ""},
                              Halves{"", "state"}, Halves{"", ""}}) {
    const std::string data = merge(halves);
    EXPECT_EQ(split(data).members, halves.members);
    EXPECT_EQ(split(data).state, halves.state);
  }
}

// A state without a membership may begin with zeros, as etcd's does, or with text.
TEST(Merge, TreatsDataWithoutAValidFrameAsState) {
  for (const std::string& data :
       {std::string(8, '\xff'), std::string(20, '\0'), std::string("\0\0\0\0\0\0\0\5", 8),
        std::string(7, '\0'), std::string("a state of words")}) {
    EXPECT_EQ(split(data).members, "");
    EXPECT_EQ(split(data).state, data);
  }
}

#if STAGE >= PLANTED_BUGS
Message messageWithSnapshot(const std::string& data) {
  return {.type = raftpb::MessageType::MsgSnap,
          .snapshot = std::make_shared<const raftpb::Snapshot>(
              raftpb::Snapshot{data, {.index = 7, .term = 1}})};
}

std::string encodedMessage(const Message& m) {
  std::string bytes;
  MessageCodec().encode(m, bytes);
  return bytes;
}

TEST(SnapshotBody, IsTheMessageWithTheMembersFollowedByTheState) {
  const std::string head = encodedMessage(messageWithSnapshot("members"));
  LeavingSnapshot body(messageWithSnapshot(merge({"members", "state"})), nullptr);
  EXPECT_EQ(body.size(), head.size() + 5);
  EXPECT_EQ(body.from(1), head.substr(1));
  EXPECT_EQ(body.from(head.size()), "state");
  EXPECT_EQ(body.from(head.size() + 4), "e");
  EXPECT_EQ(body.from(body.size()), "");
}

TEST(SnapshotBody, ArrivesByteByByteAndMayFillTheStateLimitExactly) {
  Heard raft;
  const std::string body = encodedMessage(messageWithSnapshot("members")) + "state";
  ArrivingSnapshot fits(raft, 5);
  for (const char byte : body) EXPECT_TRUE(fits.add({&byte, 1}));
  EXPECT_TRUE(*fits.finish(true) == messageWithSnapshot(merge({"members", "state"})));
  ArrivingSnapshot tooLarge(raft, 4);
  EXPECT_FALSE(tooLarge.add(body));
  EXPECT_EQ(tooLarge.finish(false).error(), Errc::ExceedSizeLimit);
}

TEST(SnapshotBody, IsRejectedWithoutACompleteMessageThatHasASnapshot) {
  Heard raft;
  const std::string body = encodedMessage(messageWithSnapshot("members"));
  const auto errorFor = [&](const std::string& bytes, bool isWhole) {
    ArrivingSnapshot arriving(raft, 100);
    arriving.add(bytes);
    return arriving.finish(isWhole).error();
  };
  EXPECT_EQ(errorFor(body, false), Errc::Unreachable);
  EXPECT_EQ(errorFor(body.substr(0, body.size() - 1), true), Errc::UnknownFrame);
  EXPECT_EQ(errorFor(encodedMessage(linkHeartbeat()), true), Errc::UnknownFrame);
  EXPECT_EQ(errorFor(std::string(8, '\x7f'), true), Errc::ExceedSizeLimit);
}

TEST(SnapshotBody, MayConsistOfTheMembersAlone) {
  const std::string data = merge({"m", ""});
  EXPECT_EQ(split(data).members, "m");
  EXPECT_EQ(split(data).state, "");
  const std::string emptyFrame = std::string(8, '\0') + "state";
  EXPECT_EQ(split(emptyFrame).state, emptyFrame);
}
#endif

}  // namespace
}  // namespace rafthttp
