// Tests a damaged tail in which a new leader's entries overwrite earlier ones.
#include <gtest/gtest.h>

#include <string>

#include "server/recovery/log_tail.hpp"
#include "server/testing/wal_records_test.hpp"

namespace server::test::overwritten_tail {
namespace {

TEST(OverwrittenTail, SpansWritesUnlessTheIndexesRise) {
  const LogEnd end = {.lastIndex = 50, .state = {.term = 3, .commit = 48}};
  const std::string zeros(512, '\0');  // the sector of entry 51
  const std::string first = zeros + encodeRecords({entryRecord(52), entryRecord(53)});
  for (const std::string& gap : {std::string(), zeros}) {
    for (const raftpb::Index index : {52U, 53U, 54U}) {
      const std::string rest =
          encodeRecords({entryRecord(index, 4), stateRecord(4, 0, 48)});
      EXPECT_EQ(examineTail(first + gap + rest, end).spansWrites, index <= 53)
          << "entry " << index << " follows entry 53 after " << gap.size() << " zeros";
    }
  }
}

}  // namespace
}  // namespace server::test::overwritten_tail
