#include "rafthttp/codec.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "base/random.hpp"
#include "raftpb/codec.hpp"

namespace rafthttp {
namespace {

using raftpb::MessageType;

Message append(raftpb::Term term, raftpb::Index index, int count, raftpb::Term logTerm) {
  Message m{.type = MessageType::MsgApp,
            .to = 2,
            .from = 1,
            .term = term,
            .logTerm = logTerm,
            .index = index,
            .commit = index};
  for (int i = 1; i <= count; ++i) {
    m.entries.push_back(
        {.term = term, .index = index + static_cast<raftpb::Index>(i), .data = "tea"});
  }
  return m;
}

// Encodes all messages, and decodes them from pieces of at most `most` bytes.
std::vector<Message> sent(const std::vector<Message>& all, Codec& writer, Codec& reader,
                          std::uint32_t most) {
  std::string bytes;
  for (const Message& m : all) writer.encode(m, bytes);
  base::Random dice(most);
  std::vector<Message> read;
  Incoming in;
  for (std::size_t at = 0; at < bytes.size();) {
    const std::size_t size = 1 + dice.below(most);
    in.add(std::string_view(bytes).substr(at, size));
    at += size;
    while (const auto m = reader.decode(in)) read.push_back(*m);
  }
  EXPECT_FALSE(in.error()) << in.error().message();
  return read;
}

// INV-TRANSPORT-1
TEST(Codec, DecodesEveryMessageFromPiecesOfAnySize) {
  const std::vector<Message> appends = {
      append(1, 0, 3, 0), append(1, 3, 2, 1), linkHeartbeat(),    append(1, 5, 0, 1),
      append(1, 5, 1, 1), append(2, 6, 2, 1), append(2, 8, 2, 2), append(2, 4, 1, 1),
      append(3, 5, 0, 2), append(3, 5, 1, 2), append(3, 6, 1, 3)};
  for (const std::uint32_t most : {1U, 7U, 64U, 4096U}) {
    MsgAppV2Codec writer(1, 2);
    MsgAppV2Codec reader(1, 2);
    EXPECT_EQ(sent(appends, writer, reader, most), appends);
    MessageCodec plain;
    EXPECT_EQ(sent(appends, plain, plain, most), appends);
  }
}

// INV-TRANSPORT-2
TEST(Codec, UsesTheShortFormForConsecutiveAppends) {
  MsgAppV2Codec codec(1, 2);
  std::string first;
  codec.encode(append(7, 10, 3, 7), first);
  EXPECT_EQ(first[0], 2);
  for (const raftpb::Index index : {13U, 15U}) {  // two more entries each time
    std::string next;
    codec.encode(append(7, index, 2, 7), next);
    std::string expected("\x01", 1);
    putNumber(expected, 2);
    for (const raftpb::Index i : {index + 1, index + 2}) {
      putFrame(expected,
               raftpb::marshal(raftpb::Entry{.term = 7, .index = i, .data = "tea"}));
    }
    putNumber(expected, index);
    EXPECT_EQ(next, expected);
  }
}

// Another leader's entries may have the same index but a different term.
TEST(Codec, UsesTheFullFormWhenTheTermChanges) {
  MsgAppV2Codec codec(1, 2);
  std::string bytes;
  codec.encode(append(7, 10, 1, 7), bytes);
  bytes.clear();
  codec.encode(append(8, 11, 1, 7), bytes);
  EXPECT_EQ(bytes[0], 2);
}

// INV-TRANSPORT-1
TEST(Codec, RejectsAnOversizedLengthBeforeTheDataArrives) {
  std::string bytes("\x02", 1);
  putNumber(bytes, std::uint64_t{1} << 63U);
  Incoming in;
  in.add(bytes);
  EXPECT_EQ(MsgAppV2Codec(1, 2).decode(in), std::nullopt);
  EXPECT_EQ(in.error(), Errc::ExceedSizeLimit);
}

TEST(Codec, CountsAllEntriesOfAMessageAgainstTheLimit) {
  const std::string large =
      raftpb::marshal(raftpb::Entry{.data = std::string(kMessageLimit / 2, 'x')});
  std::string bytes("\x01", 1);
  putNumber(bytes, std::uint64_t{1} << 63U);
  putFrame(bytes, large);
  Incoming in;
  MsgAppV2Codec codec(1, 2);
  in.add(bytes);
  EXPECT_EQ(codec.decode(in), std::nullopt);
  EXPECT_FALSE(in.error());
  bytes.clear();
  putFrame(bytes, large);
  in.add(bytes);
  EXPECT_EQ(codec.decode(in), std::nullopt);
  EXPECT_EQ(in.error(), Errc::ExceedSizeLimit);
}

// The limit applies to each message, not to the whole stream.
TEST(Codec, AppliesTheLimitToEachMessageSeparately) {
  Message large = append(1, 0, 1, 0);
  large.entries[0].data = std::string(kMessageLimit / 2, 'x');
  MessageCodec plain;
  MsgAppV2Codec appends(1, 2);
  for (Codec* codec : std::initializer_list<Codec*>{&plain, &appends}) {
    std::string bytes;
    codec->encode(large, bytes);
    Incoming in;
    for (int message = 1; message <= 3; ++message) {
      in.add(bytes);
      EXPECT_TRUE(codec->decode(in)) << message << ": " << in.error().message();
    }
  }
}

TEST(Codec, RejectsUnknownFrameTypesAndMalformedMessages) {
  Incoming type;
  type.add("\x03");
  EXPECT_EQ(MsgAppV2Codec(1, 2).decode(type), std::nullopt);
  EXPECT_EQ(type.error(), Errc::UnknownFrame);

  std::string bytes;
  putFrame(bytes, "\xff");
  Incoming message;
  message.add(bytes);
  EXPECT_EQ(MessageCodec().decode(message), std::nullopt);
  EXPECT_EQ(message.error(), base::Errc::UnexpectedEof);
}

}  // namespace
}  // namespace rafthttp
