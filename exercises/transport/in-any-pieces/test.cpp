// In any pieces: tests of Incoming::frame, with a stream that is split at every offset.
#include <gtest/gtest.h>

#include <string>

#include "rafthttp/incoming.hpp"

namespace {

using rafthttp::Incoming;

std::string framed(const std::string& bytes) {
  std::string out;
  rafthttp::putFrame(out, bytes);
  return out;
}

// INV-TRANSPORT-1
TEST(Frame, IsReturnedWholeWhereverTheStreamIsSplit) {
  const std::string stream = framed("bread") + framed("") + framed("milk");
  for (std::size_t cut = 0; cut <= stream.size(); ++cut) {
    Incoming in;
    std::string read;
    for (const std::string& piece : {stream.substr(0, cut), stream.substr(cut)}) {
      in.add(piece);
      while (const auto frame = in.frame()) read += std::string(*frame) + ".";
    }
    ASSERT_EQ(read, "bread..milk.")
        << "a frame is missing or incomplete if the stream is split at byte " << cut;
    ASSERT_FALSE(in.error()) << in.error().message();
  }
}

TEST(Frame, IsRejectedIfItsLengthExceedsTheLimit) {
  std::string stream;
  rafthttp::putNumber(stream, std::uint64_t{1} << 63U);
  Incoming in;
  in.add(stream);
  EXPECT_FALSE(in.frame()) << "only the length has arrived, so no frame may be returned";
  EXPECT_EQ(in.error(), rafthttp::Errc::ExceedSizeLimit)
      << "a length above the limit must be an error";
}

TEST(Frame, IsRejectedIfItHasTheLargestLength) {
  Incoming in;
  in.add(std::string(8, '\xff'));
  (void)in.frame();
  EXPECT_EQ(in.error(), rafthttp::Errc::ExceedSizeLimit)
      << "the length 2^64 - 1 exceeds the limit, although adding 8 to it overflows to 7";
}

TEST(Frame, SharesTheLimitWithTheOtherFramesOfItsMessage) {
  const std::string half = framed(std::string(rafthttp::kMessageLimit / 2 - 4, 'x'));
  Incoming in;
  in.add(half);
  ASSERT_TRUE(in.frame()) << "a complete frame within the limit must be returned";
  in.add(half);
  EXPECT_FALSE(in.frame())
      << "the two payloads fit into the limit, but both lengths count too";
  EXPECT_EQ(in.error(), rafthttp::Errc::ExceedSizeLimit)
      << "the message is too long, but no error is returned";
  in.begin();
  EXPECT_TRUE(in.frame()) << "a new message starts with the full limit";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Returns a buffer whose current message may use only `left` more bytes.
Incoming withBytesLeft(std::size_t left) {
  constexpr std::size_t kPiece = rafthttp::kMessageLimit / 1024;
  const std::string piece = framed(std::string(kPiece - 8, 'x'));
  Incoming in;
  in.add(framed(std::string(kPiece - 8 - left, 'x')));
  for (int frames = 1; in.frame() && frames < 1024; ++frames) in.add(piece);
  return in;
}

TEST(Frame, MayUseTheLimitExactlyAndArriveByteByByte) {
  for (const std::string& payload : {std::string(), std::string(300, '\0')}) {
    const std::string stream = framed(payload);
    Incoming in = withBytesLeft(stream.size());
    for (std::size_t arrived = 0; arrived < stream.size(); ++arrived) {
      ASSERT_FALSE(in.frame()) << "only " << arrived << " bytes have arrived";
      ASSERT_FALSE(in.error()) << "the frame fits exactly, and must count only once";
      ASSERT_EQ(in.rest().size(), arrived) << "exactly the complete frames are consumed";
      in.add(stream.substr(arrived, 1));
    }
    ASSERT_TRUE(in.frame() == payload) << "a frame that fits exactly must be returned";
    EXPECT_FALSE(in.frame() || in.error())
        << "no further frame has arrived, so the limit is not exceeded";
  }
}

TEST(Frame, IsRejectedIfItsLengthFieldMakesItTooLong) {
  for (const auto& [left, size] : {std::pair(0U, 0U), {7U, 0U}, {8U, 1U}, {20U, 13U}}) {
    Incoming in = withBytesLeft(left);
    in.add(framed(std::string(size, 'x')).substr(0, 8));
    ASSERT_TRUE(!in.frame() && in.error() == rafthttp::Errc::ExceedSizeLimit)
        << "8 + " << size << " bytes must be rejected at once if " << left << " are left";
    ASSERT_EQ(in.rest().size(), 8U) << "a rejected frame must not be consumed";
  }
}

TEST(Frame, StaysValidUntilMoreBytesAreAdded) {
  Incoming in;
  in.add(framed("bread") + framed("honey"));
  const auto first = in.frame();
  const auto second = in.frame();
  EXPECT_TRUE(first == "bread" && second == "honey")
      << "both payloads must stay valid until the next add()";
}

TEST(Frame, CountsTowardsTheLimitEvenIfItIsEmpty) {
  Incoming in = withBytesLeft(15);
  in.add(framed("") + framed(""));
  ASSERT_TRUE(in.frame()) << "an empty frame needs 8 bytes, and 15 are left";
  EXPECT_TRUE(!in.frame() && in.error() == rafthttp::Errc::ExceedSizeLimit)
      << "the first empty frame used 8 of the 15 bytes, so the second must be rejected";
}

}  // namespace
