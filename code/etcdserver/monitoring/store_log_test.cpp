// Tests the log lines about the store's alarms and compactions.
#include "etcdserver/monitoring/store_log.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "etcdserverpb/codec.hpp"
#if STAGE >= PLANTED_BUGS
#include "apply/requests_test.hpp"
#endif

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using Lines = std::vector<std::string>;
using testing::ElementsAre;

// Matches a log line that contains each of `facts`.
template <class... Facts>
auto mentions(Facts... facts) {
  return testing::AllOf(testing::HasSubstr(facts)...);
}

TEST(StoreLog, LogsEachAlarmAndCompactionOnce) {
  backend::Backend backend;
  Lines lines;
  StoreLog log(backend, [&](raft::Level, const auto& line) { lines.push_back(line); });
  EXPECT_THAT(lines, ElementsAre(mentions("loaded", "revision 1")));

  raft::Index index = 0;
  const auto linesAfter = [&](pb::Request request) {
    ++index;
    const pb::InternalRaftRequest entry{.header = {.id = index},
                                        .request = std::move(request)};
    backend.apply({.index = index, .data = pb::marshal(entry)});
    lines.clear();
    log.poll();
    log.poll();
    return lines;
  };
  const auto noSpace = [](pb::AlarmAction action) {
    return pb::AlarmRequest{action, 0xab, pb::AlarmType::NoSpace};
  };
  EXPECT_EQ(linesAfter(pb::PutRequest{.key = "a"}), Lines{});
  EXPECT_THAT(linesAfter(noSpace(pb::AlarmAction::Activate)),
              ElementsAre(mentions("NOSPACE", "member ab", "raised", "writes")));
  EXPECT_THAT(linesAfter(pb::CompactionRequest{2}),
              ElementsAre(mentions("compacted", "revision 2")));
  EXPECT_THAT(linesAfter(noSpace(pb::AlarmAction::Deactivate)),
              ElementsAre(mentions("NOSPACE", "member ab", "cleared")));
}

TEST(StoreLog, LogsEveryChangeBetweenTwoPolls) {
  backend::Backend backend;
  Lines lines;
  StoreLog log(backend, [&](raft::Level, const auto& line) { lines.push_back(line); });
  const std::vector<pb::Request> requests = {
      pb::PutRequest{.key = "a"},
      pb::AlarmRequest{pb::AlarmAction::Activate, 0xab, pb::AlarmType::NoSpace},
      pb::CompactionRequest{1}, pb::CompactionRequest{2},
      pb::AlarmRequest{pb::AlarmAction::Deactivate, 0xab, pb::AlarmType::NoSpace}};
  raft::Index index = 0;
  for (const pb::Request& request : requests) {
    const pb::InternalRaftRequest entry{.request = request};
    backend.apply({.index = ++index, .data = pb::marshal(entry)});
  }
  lines.clear();
  log.poll();
  EXPECT_THAT(
      lines,
      ElementsAre(mentions("NOSPACE", "raised"), mentions("compacted", "revision 1"),
                  mentions("compacted", "revision 2"), mentions("NOSPACE", "cleared")));
}

#if STAGE >= PLANTED_BUGS
// The levels and remedies of StoreLog's lines, and its loop.

TEST(StoreLogLoop, WarnsOfAnAlarmWhileItRunsAndLogsTheLastChangesBeforeItEnds) {
  using apply::test::entryOf;
  using etcdserverpb::AlarmAction;
  const auto corrupt = [](AlarmAction action) {
    return etcdserverpb::AlarmRequest{action, 0xab, etcdserverpb::AlarmType::Corrupt};
  };
  backend::Backend store;
  store.apply(entryOf(1, apply::test::putOf("a", "1")));
  store.apply(entryOf(2, etcdserverpb::CompactionRequest{2}));  // before the log starts
  const auto done = csp::Channel<csp::Unit>::make(0);
  std::vector<std::string> lines;
  StoreLog log(store, [&](raft::Level level, const std::string& line) {
    lines.push_back((level == raft::Level::Warning ? "warning: " : "") + line);
    if (lines.size() != 2) return;
    store.apply(entryOf(4, corrupt(AlarmAction::Deactivate)));
    done.close();
  });
  store.apply(entryOf(3, corrupt(AlarmAction::Activate)));
  log.run(done);
  const auto isInfo = testing::Not(testing::StartsWith("warning: "));
  EXPECT_THAT(lines, ElementsAre(mentions("loaded", "revision 2"),
                                 mentions("warning: ", "CORRUPT", "member ab", "raised",
                                          "etcdctl alarm disarm"),
                                 mentions("CORRUPT", "member ab", "cleared")));
  EXPECT_THAT(lines, ElementsAre(isInfo, testing::_, isInfo));
}
#endif

}  // namespace
}  // namespace etcdserver
