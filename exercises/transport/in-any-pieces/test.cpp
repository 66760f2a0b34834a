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
