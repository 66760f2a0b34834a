#include "base/endian.hpp"

#include <gtest/gtest.h>

namespace {

TEST(Endian, EncodesAndDecodesEightBytesInEitherOrder) {
  constexpr std::uint64_t kNumber = 0xf102030405060788;
  EXPECT_EQ(base::bigEndian(kNumber), "\xf1\2\3\4\5\6\7\x88");
  EXPECT_EQ(base::littleEndian(kNumber), "\x88\7\6\5\4\3\2\xf1");
  EXPECT_EQ(base::readBigEndian("\xf1\2\3\4\5\6\7\x88 ignored"), kNumber);
  EXPECT_EQ(base::readLittleEndian("\x88\7\6\5\4\3\2\xf1 ignored"), kNumber);
}

TEST(Endian, DecodesFewerThanEightBytes) {
  EXPECT_EQ(base::readBigEndian("\1\2\xff"), 0x0102ffU);
  EXPECT_EQ(base::readLittleEndian("\1\2\xff"), 0xff0201U);
  EXPECT_EQ(base::readBigEndian({}), 0U);
  EXPECT_EQ(base::readLittleEndian({}), 0U);
}

}  // namespace
