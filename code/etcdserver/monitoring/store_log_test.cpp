#include "etcdserver/monitoring/store_log.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "etcdserverpb/codec.hpp"

namespace etcdserver {
namespace {

namespace pb = etcdserverpb;
using Lines = std::vector<std::string>;

TEST(StoreLog, LogsEachAlarmAndCompactionOnce) {
  backend::Backend backend;
  Lines lines;
  StoreLog log(backend, [&](raft::Level, const auto& line) { lines.push_back(line); });
  EXPECT_TRUE(lines.at(0).starts_with("loaded the store at revision 1;"));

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
  ASSERT_EQ(linesAfter(noSpace(pb::AlarmAction::Activate)).size(), 1U);
  EXPECT_TRUE(lines[0].starts_with("alarm NOSPACE of member ab is raised: writes"));
  EXPECT_EQ(linesAfter(pb::CompactionRequest{2}),
            Lines{"compacted the history before revision 2"});
  EXPECT_EQ(linesAfter(noSpace(pb::AlarmAction::Deactivate)),
            Lines{"alarm NOSPACE of member ab is cleared"});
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
  ASSERT_EQ(lines.size(), 4U);
  EXPECT_TRUE(lines[0].starts_with("alarm NOSPACE of member ab is raised"));
  EXPECT_EQ(lines[1], "compacted the history before revision 1");
  EXPECT_EQ(lines[2], "compacted the history before revision 2");
  EXPECT_EQ(lines[3], "alarm NOSPACE of member ab is cleared");
}

}  // namespace
}  // namespace etcdserver
