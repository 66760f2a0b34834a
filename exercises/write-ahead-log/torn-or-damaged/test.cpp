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
