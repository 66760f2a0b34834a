// The story of the chapter on applying entries: two clients compete for a lock, the
// database fills up, and an entry cannot be decoded.
#include <gtest/gtest.h>

#include "apply/naive.hpp"
#include "apply/requests_test.hpp"
#include "etcdserverpb/error.hpp"
#include "story.hpp"

namespace story {
namespace {

namespace pb = etcdserverpb;
using namespace apply::test;
using apply::State;

const Line kOnce{
    .name = "once",
    .file = "code/apply/apply.cpp",
    .text = "entry.index <= state.consistentIndex",
    .show = "entry.index = {entry.index}, consistentIndex = {state.consistentIndex}",
    .before = true};
const Line kFuture{.name = "future",
                   .file = "code/apply/txn.cpp",
                   .text = "r.revision > kv.currentRev()",
                   .show = "r.revision = {r.revision}, currentRev() = {kv.currentRev()}",
                   .before = true};
const Line kTaken{
    .name = "taken",
    .file = "code/mvcc/store_txn.cpp",
    .text = "const Revision taken",
    .show = "taken = ({taken.main}, {taken.sub}), currentRev_ = {currentRev_}"};

constexpr Index kFirst = 19, kLast = 24;

std::string valueOf(const State& state, const std::string& key) {
  const auto found = *state.kv.range({key});
  return found.empty() ? "–" : text(found.front().value.view());
}

/// A member's state, and a column of the diagram for each entry that it has applied.
struct Member {
  State state;
  std::vector<Row> rows{{.label = "log", .from = kFirst},
                        {.label = "revision", .from = kFirst},
                        {.label = "key: lock", .from = kFirst},
                        {.label = "key: door", .from = kFirst}};

  apply::Outcome applyNext(const std::string& name, const pb::Request& request) {
    const Index index = state.consistentIndex + 1;
    const auto outcome = applyEntry(state, entryOf(index, request))->outcome;
    rows[0].cells.push_back({.text = name, .look = outcome.refusal ? "filled" : ""});
    rows[0].above = {pointer("consistentIndex", state.consistentIndex)};
    rows[1].cells.push_back({.text = text(state.kv.currentRev())});
    rows[2].cells.push_back({.text = valueOf(state, "lock")});
    rows[3].cells.push_back({.text = valueOf(state, "door")});
    return outcome;
  }
};

pb::TxnRequest takeLock() {
  return txnOf({valueIs("lock", "free")},
               {{putOf("lock", "mine")}, {putOf("door", "open")}},
               {{pb::RangeRequest{.key = "lock"}}});
}

/// Applies a request to a copy of the state, as a member without a waiting client does.
apply::Outcome withoutClient(State state, const pb::Request& request) {
  apply::ResponseBudget budget;
  budget.exhaust();
  return applyRequest(state, request, &budget);
}

void freeLock(Member& member) {
  while (member.state.kv.currentRev() < 6) member.state.kv.put("lock", "taken");
  member.state.consistentIndex = kFirst - 1;
  member.applyNext("put", putOf("lock", "free"));
  values(kOnce, "first delivery");
  EXPECT_TRUE(applyEntry(member.state, entryOf(kFirst, putOf("lock", "free"))));
  values(kOnce, "second delivery");
  EXPECT_EQ(member.state.kv.currentRev(), 7);
}

Row naiveRow(State state, const pb::TxnRequest& request, bool isAsked) {
  const auto response = naiveTxn(state, request, isAsked);
  EXPECT_EQ(!response, isAsked);
  EXPECT_EQ(state.kv.currentRev(), isAsked ? 7 : 8);
  const Cell put =
      response ? Cell{.text = "executed", .look = "bad"} : Cell{.text = "not run"};
  const Cell read = response ? Cell{.text = "erased", .look = "absent"}
                             : Cell{.text = "invalid", .look = "focus"};
  return {.label = isAsked ? "member 1" : "members 2 and 3",
          .cells = {put, put, read},
          .note = {fact("revision", state.kv.currentRev()),
                   fact("lock", valueOf(state, "lock"))}};
}

void rejectInvalidRead(Member& member) {
  pb::TxnRequest request = takeLock();
  request.success.push_back({pb::RangeRequest{.key = "door", .revision = 99}});
  Story(1, 3, "operation")
      .draw("naive",
            {{.label = "entry 20", .cells = {{"put lock"}, {"put door"}, {"read at 99"}}},
             naiveRow(member.state, request, true),
             naiveRow(member.state, request, false)});
  EXPECT_EQ(withoutClient(member.state, request).refusal, mvcc::Errc::FutureRev);
  EXPECT_EQ(member.applyNext("A", request).refusal, mvcc::Errc::FutureRev);
  EXPECT_EQ(values(kFuture, "entry 20"), "r.revision = 99, currentRev() = 7");
}

std::string readBy(const apply::Outcome& outcome) {
  const auto& response = std::get<pb::TxnResponse>(outcome.response);
  EXPECT_FALSE(response.succeeded);
  return wordsOf(std::get<pb::RangeResponse>(response.responses.at(0).response).kvs);
}

TEST(Story, Apply) {
  const Extras legend{.legend = {{.text = "rejected", .look = "filled"}}};
  Story story(kFirst, kLast);
  Member member;
  freeLock(member);
  rejectInvalidRead(member);

  story.startFrom(member.rows);
  EXPECT_FALSE(member.applyNext("A", takeLock()).refusal);
  EXPECT_EQ(values(kTaken, "put of lock", 1), "taken = (8, 0), currentRev_ = 7");
  EXPECT_EQ(values(kTaken, "put of door"), "taken = (8, 1), currentRev_ = 8");
  story.draw("execute", member.rows, legend);

  EXPECT_EQ(readBy(withoutClient(member.state, takeLock())), "");
  EXPECT_EQ(readBy(member.applyNext("B", takeLock())), "lock=mine ");
  story.startFrom({member.rows[0]});
  member.applyNext(
      "alarm", pb::AlarmRequest{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace});
  member.rows[0].below = {
      {.from = member.state.consistentIndex, .to = kLast, .text = "NOSPACE"}};
  EXPECT_EQ(member.applyNext("put", putOf("lock", "free")).refusal, pb::Errc::NoSpace);
  story.draw("alarm", member.rows, legend);

  const std::string authEnable("\xc2\x3e\x00", 3);
  EXPECT_EQ(applyEntry(member.state, {.index = 25, .data = authEnable}).error().message(),
            "field 1000 is unknown");
  EXPECT_EQ(member.state.consistentIndex, 24);
  EXPECT_EQ(member.state.kv.currentRev(), 8);
}

}  // namespace
}  // namespace story
