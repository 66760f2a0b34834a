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

constexpr std::pair<std::size_t, std::size_t> kPlaces[] = {
    {32, 96}, {32, 1024}, {496, 560}, {504, 1032}, {512, 1536}, {1200, 2064}};

// INV-WAL-3
TEST(Damage, IsNotTornBecauseOfZerosOutsideTheRecord) {
  for (const auto& [begin, end] : kPlaces) {
    ASSERT_EQ(classify(damagedAt(begin, end, '\0')), "damaged")
        << "the record from " << begin << " to " << end << " has data in all its sectors";
  }
}

// INV-WAL-3
TEST(PowerCut, CanLoseAnyPartOfARecord) {
  struct Case {
    std::size_t begin, end, from, to;
  };
  const Case cases[] = {{32, 96, 40, 96},        {32, 1024, 40, 512},
                        {32, 1024, 512, 1024},   {496, 560, 512, 560},
                        {504, 1032, 512, 1024},  {504, 1032, 1024, 1032},
                        {1200, 2064, 1536, 2048}};
  for (const auto& [begin, end, from, to] : cases) {
    std::string bytes = damagedAt(begin, end, 'z');
    bytes.replace(from, to - from, to - from, '\0');
    const std::string zeros = "bytes " + std::to_string(from) + " to " +
                              std::to_string(to - 1) + " of the record from " +
                              std::to_string(begin) + " to " + std::to_string(end) +
                              " are zero";
    ASSERT_EQ(classify(bytes), "torn") << zeros;
    ASSERT_EQ(classify(bytes, false), "damaged") << zeros << ", but another file follows";
    for (const std::size_t at : {from, (from + to) / 2, to - 1}) {
      bytes[at] = '\x80';
      ASSERT_EQ(classify(bytes), "damaged") << zeros << ", except byte " << at;
      bytes[at] = '\0';
    }
  }
}

TEST(Damage, MayBeLongerThanASector) {
  EXPECT_EQ(classify(without(513, 1535)), "damaged")
      << "these 1,022 zeros fill neither of their two sectors";
}

}  // namespace
