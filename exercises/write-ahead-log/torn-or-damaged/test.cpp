// Torn or damaged: a record with an unwritten sector, and a record with changed bytes.
#include <gtest/gtest.h>

#include <string>

#include "wal/error.hpp"
#include "wal/record.hpp"

namespace {

using wal::Decoder;
using wal::RecordType;

// Returns two records. The second extends from offset 32 to 2064, over five sectors.
std::string written() {
  wal::Encoder encoder;
  encoder.encode(RecordType::EntryType, "a small one");
  encoder.encode(RecordType::EntryType, std::string(2012, 'x'));
  return encoder.take();
}

// Returns how the decoder classifies the second record.
std::string classify(const std::string& bytes, bool isLast = true) {
  Decoder decoder;
  decoder.open(bytes, isLast);
  (void)decoder.decode();
  const auto second = decoder.decode();
  if (second) return "good";
  return second.error() == base::Errc::UnexpectedEof ? "torn" : "damaged";
}

std::string without(std::size_t from, std::size_t to) {
  std::string bytes = written();
  bytes.replace(from, to - from, to - from, '\0');
  return bytes;
}

// INV-WAL-3
TEST(PowerCut, LosesWholeSectors) {
  EXPECT_EQ(classify(written()), "good");
  EXPECT_EQ(classify(without(512, 1024)), "torn")
      << "the second sector was never written";
  EXPECT_EQ(classify(without(1536, 2048)), "torn")
      << "the fourth sector was never written";
  EXPECT_EQ(classify(without(2048, 2064)), "torn")
      << "the fifth sector, with the record's last bytes, was never written";
}

TEST(Damage, IsNotTorn) {
  EXPECT_EQ(classify(without(700, 701)), "damaged") << "one byte has changed";
  EXPECT_EQ(classify(without(600, 1100)), "damaged")
      << "no sector consists only of zeros";
}

TEST(EarlierFiles, AreComplete) {
  EXPECT_EQ(classify(without(512, 1024), false), "damaged")
      << "only the last file can have a torn record";
}

}  // namespace

// Tests added in release 1.5.0.
namespace {

// Returns a file whose second record extends from `begin` to `end`, and has one changed
// byte. The bytes before that record are mostly zeros, and `filler` follows it.
std::string damagedAt(std::size_t begin, std::size_t end, char filler) {
  wal::Encoder encoder;
  encoder.encode(RecordType::EntryType, std::string(begin - 20, '\0'));
  encoder.encode(RecordType::EntryType, std::string(end - begin - 20, 'x'));
  std::string bytes = encoder.take() + std::string(1024, filler);
  bytes[begin + 24] = 'y';
  return bytes;
}

TEST(Damage, MayBeLongerThanASector) {
  EXPECT_EQ(classify(without(513, 1535)), "damaged")
      << "these 1,022 zeros fill neither of their two sectors";
}

// Each bit of `lost` zeroes the record's bytes in one sector.
// INV-WAL-3
TEST(PowerCut, CanLoseAnySectorsOfARecordAtAnyOffset) {
  for (const std::size_t begin : {32U, 496U, 504U, 512U, 1008U, 1200U}) {
    for (const std::size_t end : {96U, 560U, 1024U, 1032U, 1536U, 2064U}) {
      if (end < begin + 48) continue;
      for (const char filler : {'\0', 'z'}) {
        const std::string file = damagedAt(begin, end, filler);
        const std::size_t first = (begin + 8) / 512, last = (end - 1) / 512;
        for (unsigned lost = 0; lost < 2U << (last - first); ++lost) {
          std::string bytes = file;
          std::vector<std::pair<std::size_t, std::size_t>> zeros;
          for (std::size_t i = first; i <= last; ++i) {
            if (lost >> (i - first) & 1U)
              zeros.emplace_back(std::max(begin + 8, 512 * i),
                                 std::min(end, 512 * i + 512));
          }
          for (const auto& [from, to] : zeros)
            bytes.replace(from, to - from, to - from, '\0');
          SCOPED_TRACE(testing::Message()
                       << "the record from " << begin << " to " << end << " has zeros in "
                       << testing::PrintToString(zeros));
          ASSERT_EQ(classify(bytes), lost != 0 ? "torn" : "damaged")
              << "a record is torn exactly if its part of some sector is all zeros";
          ASSERT_EQ(classify(bytes, false), "damaged") << "another file follows";
          if (zeros.size() != 1) continue;
          const auto [from, to] = zeros[0];
          for (const std::size_t at : {from, (from + to) / 2, to - 1}) {
            bytes[at] = '\x80';
            ASSERT_EQ(classify(bytes), "damaged") << "byte " << at << " is not zero";
            bytes[at] = '\0';
          }
        }
      }
    }
  }
}

}  // namespace
