// The levels and remedies of StoreLog's lines, and its loop.
#include <gmock/gmock.h>

#include "apply/requests_test.hpp"
#include "etcdserver/monitoring/store_log.hpp"

namespace etcdserver::test {
namespace {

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
  EXPECT_EQ(
      lines,
      (std::vector<std::string>{
          "loaded the store at revision 2; newer log entries may still be applied",
          "warning: alarm CORRUPT of member ab is raised: check that member's data, "
          "then run `etcdctl alarm disarm`",
          "alarm CORRUPT of member ab is cleared"}));
}

}  // namespace
}  // namespace etcdserver::test
