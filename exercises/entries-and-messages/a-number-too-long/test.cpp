// A number too long: varints of every length, and of lengths that no number has.
#include <gtest/gtest.h>

#include <cstdint>
#include <limits>
#include <string>

#include "raftpb/codec.hpp"
#include "raftpb/wire.hpp"

namespace {

using base::Errc;
using raftpb::Reader;
using namespace std::string_literals;

constexpr std::uint64_t kMax = std::numeric_limits<std::uint64_t>::max();

std::string written(std::uint64_t value) {
  raftpb::Writer out(raftpb::varintSize(value));
  out.varint(value);
  return out.take();
}

TEST(Varint, ComesBackFromItsBytes) {
  for (unsigned bits = 0; bits < 64; ++bits) {
    for (const std::uint64_t value : {kMax >> bits, (kMax >> bits) / 2 + 1}) {
      const std::string bytes = written(value);
      Reader in(bytes);
      const std::uint64_t read = in.varint();
      ASSERT_EQ(read, value) << value << ", in " << bytes.size()
                             << " bytes, comes back as " << read;
      ASSERT_FALSE(in.error()) << value << " was rejected: " << in.error().message();
      ASSERT_FALSE(in.more()) << "bytes are left behind " << value;
    }
  }
}

TEST(Varint, LeavesWhatFollows) {
  const std::string bytes = written(300) + written(kMax) + written(0) + written(7);
  Reader in(bytes);
  for (const std::uint64_t value : {std::uint64_t{300}, kMax, std::uint64_t{0}}) {
    ASSERT_EQ(in.varint(), value);
    ASSERT_TRUE(in.more()) << "what follows " << value << " is lost";
  }
  EXPECT_EQ(in.varint(), 7u);
}

// INV-MESSAGES-3
TEST(Varint, WithoutAnEndIsRefused) {
  for (std::size_t length = 0; length < 10; ++length) {
    const std::string bytes(length, '\x80');
    Reader in(bytes);
    EXPECT_EQ(in.varint(), 0u);
    EXPECT_EQ(in.error(), Errc::UnexpectedEof)
        << length << " bytes, and each says that another follows";
  }
}

// INV-MESSAGES-3
TEST(Varint, OfMoreThan64BitsIsRefused) {
  const std::string nine(9, '\x80');
  for (const std::string& tail : {"\x02"s, "\x7f"s, "\x80\x00"s, "\x81\x01"s}) {
    const std::string bytes = nine + tail;
    Reader in(bytes);
    EXPECT_EQ(in.varint(), 0u) << "it has more than 64 bits, or more than ten bytes";
    EXPECT_EQ(in.error(), Errc::IntegerOverflow);
  }
}

TEST(Varint, IsWhatAMessageIsMadeOf) {
  const raftpb::HardState state = {.term = 300, .vote = kMax, .commit = 1};
  raftpb::HardState read;
  ASSERT_EQ(unmarshal(marshal(state), read), base::Error());
  EXPECT_EQ(read, state);
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

TEST(Varint, MayBePaddedToTenBytes) {
  for (std::size_t length = 2; length <= 10; ++length) {
    const std::string bytes =
        "\x85" + std::string(length - 2, '\x80') + "\x00\x07"s + std::string(250, '\xff');
    Reader in(bytes);
    ASSERT_EQ(in.varint(), 5u) << "5, padded with zero bits to " << length
                               << " bytes, is valid";
    ASSERT_EQ(in.varint(), 7u) << "remove exactly the varint's " << length << " bytes";
    ASSERT_FALSE(in.error()) << "both varints are valid";
  }
}

TEST(Varint, ThatIsCutShortReturnsZeroAndStopsTheReader) {
  const std::string bytes = written(kMax);
  for (std::size_t length = 0; length < 10; ++length) {
    Reader in(std::string_view(bytes).substr(0, length));
    ASSERT_EQ(in.varint(), 0u)
        << "the input ends too early, so return 0, not a partial value";
    ASSERT_EQ(in.error(), Errc::UnexpectedEof)
        << "the input ends after " << length << " of ten bytes";
    ASSERT_FALSE(in.more()) << "fail() must stop the reader";
  }
}

TEST(Varint, ThatOverflowsReturnsZeroAndStopsTheReader) {
  for (int tenth = 2; tenth <= 255; ++tenth) {
    for (const std::string& rest : {""s, "\x00\x07"s, "\x01"s, "\x80\x80\x00"s}) {
      const std::string bytes = std::string(9, '\xff') + static_cast<char>(tenth) + rest;
      Reader in(bytes);
      ASSERT_EQ(in.varint(), 0u)
          << "a tenth byte of " << tenth << " is an error: return 0";
      const base::Error error = in.error();
      const bool isAlsoCutShort = tenth >= 128 && rest.empty();
      ASSERT_TRUE(error == Errc::IntegerOverflow ||
                  (isAlsoCutShort && error == Errc::UnexpectedEof))
          << "a tenth byte of " << tenth << " must fail with IntegerOverflow";
      ASSERT_FALSE(in.more()) << "fail() must stop the reader";
      ASSERT_EQ(in.varint(), 0u) << "a stopped reader has no input left";
      ASSERT_EQ(in.error(), error) << "use fail(), which keeps the first error";
    }
  }
}

}  // namespace
