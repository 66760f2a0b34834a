// The stored bytes of a log entry must never change.
#include "raftembed/entry.hpp"

#include <gtest/gtest.h>

#include "rafthttp/format.hpp"

namespace raftembed {
namespace {

using namespace std::string_view_literals;

constexpr auto kFormatOne =
    "embed.1 \x01\x02\x03\x04\x05\x06\x07\x08\0\0\0\0\0\0\x01\x02set\0x"sv;
constexpr Entry kStoredEntry{0x0102030405060708, 258, "set\0x"sv};

TEST(EmbeddedEntry, WritesAndReadsTheStoredBytesOfFormatOne) {
  EXPECT_EQ(encode(kStoredEntry), kFormatOne);
  EXPECT_EQ(decode(kFormatOne), kStoredEntry);
}

TEST(EmbeddedEntry, NeedsTheWholeHeaderButNoCommand) {
  for (std::size_t size = 0; size < 24; ++size) {
    EXPECT_EQ(decode(kFormatOne.substr(0, size)), std::nullopt) << size;
  }
  EXPECT_EQ(decode(kFormatOne.substr(0, 24)), (Entry{kStoredEntry.session, 258, ""}));
}

TEST(EmbeddedEntry, RejectsAnotherFormat) {
  std::string newer(kFormatOne);
  newer[6] = '2';
  EXPECT_EQ(decode(newer), std::nullopt);
}

TEST(EmbeddedEntry, ACommandCannotImitateTheServersFormatMark) {
  EXPECT_EQ(rafthttp::formatOf(encode({1, 1, rafthttp::markOf(9)})), 1U);
}

}  // namespace
}  // namespace raftembed
