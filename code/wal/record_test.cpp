#include "wal/record.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "wal/error.hpp"
#include "wal/snapshot.hpp"

namespace wal {
namespace {

std::string encoded(std::initializer_list<std::string> data) {
  Encoder encoder;
  for (const std::string& each : data) encoder.encode(RecordType::EntryType, each);
  return encoder.take();
}

// The concatenated data of the decoded records, and the error that ended decoding.
struct Found {
  std::string data;
  Error error = {};
  bool operator==(const Found&) const = default;
};

Found decoded(const std::string& bytes, bool isLast = true) {
  Decoder decoder;
  decoder.open(bytes, isLast);
  Found found;
  auto record = decoder.decode();
  for (; record && *record; record = decoder.decode()) found.data += (*record)->data;
  found.error = record.error();
  return found;
}

// INV-WAL-2
TEST(Record, IsReadBackAndAlignedToEightBytes) {
  for (std::size_t size = 0; size < 20; ++size) {
    const std::string data(size, 'x');
    const std::string bytes = encoded({data, "next"});
    EXPECT_EQ(bytes.size() % 8, 0U);
    EXPECT_EQ(decoded(bytes), (Found{data + "next"}));
  }
}

TEST(Record, DecodingStopsAtUnwrittenSpace) {
  EXPECT_EQ(decoded(encoded({"a", "b"}) + std::string(100, '\0')), (Found{"ab"}));
}

// INV-WAL-2
TEST(Record, OutOfSequenceRecordIsRejected) {
  const std::string both = encoded({"one", "two"});
  const std::string second = both.substr(both.size() / 2);
  EXPECT_EQ(decoded(second).error, Errc::CrcMismatch)
      << "the running checksum must reveal that the first record is missing";
  Encoder other(7);
  other.encode(RecordType::EntryType, "three");
  EXPECT_EQ(decoded(both + other.take()), (Found{"onetwo", Errc::CrcMismatch}));
}

// INV-WAL-2
TEST(Record, FlippedBitNeverSilentlyChangesTheData) {
  const std::string bytes = encoded({"some data", "and more"});
  std::size_t unnoticed = 0;
  for (std::size_t bit = 0; bit < bytes.size() * 8; ++bit) {
    std::string changed = bytes;
    changed[bit / 8] = static_cast<char>(changed[bit / 8] ^ 1 << bit % 8);
    const auto [data, error] = decoded(changed);
    if (!error && data != "some dataand more") ++unnoticed;
  }
  EXPECT_EQ(unnoticed, 0U);
}

// INV-WAL-3
TEST(Torn, RecordWithAnUnwrittenSectorIsTorn) {
  const std::string before = encoded({"kept"});
  std::string bytes = encoded({"kept", std::string(2000, 'x')});
  const std::string whole = bytes;
  std::fill(bytes.begin() + 1024, bytes.begin() + 1536, '\0');
  EXPECT_EQ(decoded(bytes), (Found{"kept", base::Errc::UnexpectedEof}));
  EXPECT_EQ(decoded(bytes, false).error, Errc::CrcMismatch)
      << "only the last segment can be torn";
  bytes = whole;
  bytes[1030] = 'y';
  EXPECT_EQ(decoded(bytes).error, Errc::CrcMismatch) << "all sectors were written";
}

TEST(Torn, RecordCutOffByTheEndOfTheFileIsTorn) {
  const std::string bytes = encoded({"kept", "the end"});
  for (std::size_t size = bytes.size() / 2 + 1; size < bytes.size(); ++size) {
    EXPECT_EQ(decoded(bytes.substr(0, size)).error, base::Errc::UnexpectedEof) << size;
  }
}

// INV-WAL-3
TEST(Damage, CorruptByteIsNotMistakenForATornWrite) {
  const std::string bytes = encoded({"some data"});
  for (std::size_t at = 8; at < bytes.size(); ++at) {
    if (bytes[at] == '\0') continue;  // padding
    std::string changed = bytes;
    changed[at] = static_cast<char>(changed[at] ^ 0x40);
    EXPECT_NE(decoded(changed).error, base::Errc::UnexpectedEof) << "byte " << at;
  }
}

TEST(Record, LengthBeyondTheEndOfTheFileIsUnexpectedEof) {
  std::string bytes(64, '\0');
  bytes[0] = 64;  // eight bytes more than the file contains
  EXPECT_EQ(decoded(bytes).error, base::Errc::UnexpectedEof);
  bytes[6] = 0x7f;  // a length of about 2^55 bytes
  EXPECT_EQ(decoded(bytes).error, base::Errc::UnexpectedEof);
}

TEST(Sum, RunningChecksumContinuesInTheNextSegment) {
  Encoder encoder;
  encoder.encode(RecordType::EntryType, "one");
  const std::string first = encoder.take();
  encoder.encode(RecordType::CrcType);
  encoder.encode(RecordType::EntryType, "two");
  const std::string second = encoder.take();

  Decoder decoder;
  decoder.open(first, false);
  while (*decoder.decode()) continue;
  decoder.open(second, true);
  EXPECT_EQ((**decoder.decode()).type, RecordType::CrcType);
  EXPECT_EQ((**decoder.decode()).data, "two");

  EXPECT_EQ(decoded(second), (Found{"two"})) << "decoding may start at any segment";
  decoder.open(first, false);
  EXPECT_EQ(decoder.decode().error(), Errc::CrcMismatch)
      << "an earlier segment cannot follow a later one";
}

TEST(Snapshot, IsReadBack) {
  const Snapshot snapshots[] = {
      {},
      {.index = 300, .term = 2},
      {.index = 1, .term = 1, .confState = {{.voters = {1, 2}}}}};
  for (const Snapshot& snapshot : snapshots) {
    Snapshot read;
    ASSERT_FALSE(unmarshal(marshal(snapshot), read));
    EXPECT_EQ(read, snapshot);
  }
}

#if STAGE >= PLANTED_BUGS
// No checksum covers the length field, and a record that seems longer looks torn.
TEST(Damage, CorruptLengthIsNotMistakenForATornWrite) {
  for (const char* data : {"", "some data"}) {
    std::string bytes = encoded({data});
    bytes[2] = 1;
    EXPECT_EQ(decoded(bytes).error, Errc::CrcMismatch) << data;
  }
}

TEST(Torn, RecordWithACorruptLengthAndOtherDamageCountsAsTorn) {
  for (const std::size_t at : {8U, 10U, 20U}) {  // two tags, and the data
    std::string bytes = encoded({"some data"});
    bytes[2] = 1;
    bytes[at] = static_cast<char>(bytes[at] ^ 0x40);
    EXPECT_EQ(decoded(bytes).error, base::Errc::UnexpectedEof) << "byte " << at;
  }
}

// A length of zero ends the log, unless a valid record follows it in the same sector.
TEST(Damage, ZeroedLengthIsDamageUnlessItsSectorWasNeverWritten) {
  std::string bytes = encoded({"kept", "some data"});
  std::fill_n(bytes.begin() + std::ssize(encoded({"kept"})), 8, '\0');
  EXPECT_EQ(decoded(bytes).error, Errc::CrcMismatch);

  // The second length is at the end of a sector, and its record is in the next sector.
  std::string data;
  while (encoded({data}).size() < 504) data += 'x';
  bytes = encoded({data, "some data"});
  bytes[506] = 1;
  EXPECT_EQ(decoded(bytes), (Found{data, Errc::CrcMismatch}));
  std::fill_n(bytes.begin() + 504, 8, '\0');
  EXPECT_EQ(decoded(bytes), (Found{data}));
}

TEST(Damage, CorruptLengthThatReachesIntoUnusedSpaceIsNotATornWrite) {
  std::string bytes = encoded({"some data"}) + std::string(2000, '\0');
  bytes[1] = 4;  // 1,024 bytes more, which include a sector of zeros
  EXPECT_EQ(decoded(bytes).error, Errc::CrcMismatch);
}

TEST(Damage, SegmentOfAnotherLogIsRejectedByItsFirstChecksum) {
  Encoder other(7);
  other.encode(RecordType::CrcType);
  Decoder decoder;
  decoder.open(encoded({"one"}), false);
  while (*decoder.decode()) continue;
  decoder.open(other.take(), true);
  EXPECT_EQ(decoder.decode().error(), Errc::CrcMismatch);
}
#endif

}  // namespace
}  // namespace wal
