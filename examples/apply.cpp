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

/// Returns A's first transaction, whose last operation reads a future revision.
pb::TxnRequest takeLockAndRead() {
  pb::TxnRequest request = takeLock();
  request.success.push_back({pb::RangeRequest{.key = "door", .revision = 99}});
  return request;
}

const pb::AlarmRequest kNoSpace{pb::AlarmAction::Activate, 1, pb::AlarmType::NoSpace};
const raftpb::Entry kAuthEnable{.index = 25, .data = std::string("\xc2\x3e\x00", 3)};

/// Returns the state after entry 19.
State withFreeLock() {
  State state;
  while (state.kv.currentRev() < 6) state.kv.put("lock", "taken");
  EXPECT_TRUE(applyEntry(state, entryOf(kFirst, putOf("lock", "free"))));
  return state;
}

std::string keys(const State& state) {
  std::string words = keysOf(state);
  words.pop_back();
  return words;
}

/// Returns the budget of a member on which no client waits.
std::shared_ptr<apply::ResponseBudget> noClient(std::uint64_t) {
  auto budget = std::make_shared<apply::ResponseBudget>();
  budget->exhaust();
  return budget;
}

std::string resultOf(const apply::Outcome& outcome) {
  if (outcome.refusal) return outcome.refusal.message();
  const auto* response = std::get_if<pb::TxnResponse>(&outcome.response);
  if (!response) return "done";
  return response->succeeded ? "takes the lock" : "the lock is not free";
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
  const pb::TxnRequest request = takeLockAndRead();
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
  member.applyNext("alarm", kNoSpace);
  member.rows[0].below = {
      {.from = member.state.consistentIndex, .to = kLast, .text = "NOSPACE"}};
  EXPECT_EQ(member.applyNext("put", putOf("lock", "free")).refusal, pb::Errc::NoSpace);
  story.draw("alarm", member.rows, legend);

  EXPECT_EQ(applyEntry(member.state, kAuthEnable).error().message(),
            "field 1000 is unknown");
  EXPECT_EQ(member.state.consistentIndex, 24);
  EXPECT_EQ(member.state.kv.currentRev(), 8);
}

TEST(Story, Diverged) {
  std::vector<Row> rows;
  for (const bool isAsked : {true, false}) {
    State state = withFreeLock();
    const std::string before = valueOf(state, "lock");
    (void)naiveTxn(state, takeLockAndRead(), isAsked);
    EXPECT_EQ(valueOf(state, "lock"), isAsked ? "free" : "mine");
    rows.push_back({.title = isAsked ? "Member 1" : "Members 2 and 3",
                    .label = "log",
                    .from = kFirst,
                    .cells = {{"put"}, {"Txn"}},
                    .isEvent = true});
    rows.push_back(
        {.label = "key: lock",
         .from = kFirst,
         .cells = {{before}, {.text = valueOf(state, "lock"), .look = "focus"}},
         .isEvent = true});
  }
  Story(kFirst, kFirst + 1).draw("diverged", rows);
}

TEST(Example, Halfway) {
  State state = withFreeLock();
  const auto send = [&](const char* name, const pb::TxnRequest& request) {
    say(name, resultOf(apply::outcomeOf(apply::txn(state, request))));
    say("  keys: ", keys(state));
  };
  send("A: ", takeLockAndRead());
  EXPECT_EQ(keys(state), "lock=free") << "A rejected transaction must change no key.";
  send("A retries: ", takeLock());
  EXPECT_EQ(keys(state), "door=open lock=mine") << "The retry must execute both puts.";
}

TEST(Example, SkipReads) {  // shows harm
  for (int member = 1; member <= 3; ++member) {
    State state = withFreeLock();
    const auto result = naiveTxn(state, takeLockAndRead(), member == 1);
    say("member ", member, result ? ": executed, " : ": rejected, ", keys(state));
    EXPECT_EQ(!result, member == 1);
    EXPECT_EQ(valueOf(state, "lock"), member == 1 ? "free" : "mine");
  }
}

TEST(Example, NoBudget) {
  for (int member = 1; member <= 3; ++member) {
    State state = withFreeLock();
    const auto budget = member == 1 ? nullptr : noClient(0);
    const auto result = apply::txn(state, takeLockAndRead(), budget.get());
    say("member ", member, result ? ": executed, " : ": rejected, ", keys(state));
    EXPECT_FALSE(result);
    EXPECT_EQ(keys(state), "lock=free");
  }
}

std::vector<raftpb::Entry> wholeLog() {
  return {entryOf(20, takeLockAndRead()), entryOf(21, takeLock()),
          entryOf(22, takeLock()), entryOf(23, kNoSpace),
          entryOf(24, putOf("lock", "free"))};
}

TEST(Example, UnknownRequest) {
  State state = withFreeLock();
  for (const auto& entry : wholeLog()) {
    EXPECT_TRUE(applyEntry(state, entry))
        << "An entry that can be decoded must not stop the member.";
  }
  for (const auto& entry :
       {kAuthEnable, entryOf(26, pb::DeleteRangeRequest{.key = "lock"})}) {
    const auto applied = applyEntry(state, entry);
    if (!applied) {
      say("entry ", entry.index, ": ", applied.error().message(), "; the member stops");
      break;
    }
    say("entry ", entry.index, ": ", resultOf(applied->outcome));
  }
  say("after entry ", state.consistentIndex, ": ", keys(state));
  EXPECT_EQ(state.consistentIndex, 24)
      << "The member must apply every entry up to 24, and stop at entry 25.";
  EXPECT_EQ(keys(state), "door=open lock=mine") << "Entry 26 must not delete the lock.";
}

TEST(Example, WholeStory) {
  State one = withFreeLock(), two = one, three = one;
  for (const raftpb::Entry& entry : wholeLog()) {
    say(entry.index, ": ", resultOf(applyEntry(one, entry)->outcome));
    (void)applyEntry(two, entry, noClient);
    (void)applyEntry(three, entry, noClient);
  }
  for (const raftpb::Entry& entry : wholeLog()) (void)applyEntry(three, entry, noClient);

  for (const State& member : {one, two, three}) {
    say(keys(member), ", revision ", member.kv.currentRev(), ", hash ",
        *member.kv.hashByRev());
  }
  EXPECT_EQ(keys(one), "door=open lock=mine");
  EXPECT_EQ(one.kv.currentRev(), 8);
  EXPECT_EQ(*two.kv.hashByRev(), *one.kv.hashByRev());
  EXPECT_EQ(*three.kv.hashByRev(), *one.kv.hashByRev());
}

const pb::RequestOp kInvalidPut{pb::PutRequest{.key = "door", .lease = 7}};

TEST(Repair, FindsEveryKindOfErrorBeforeTheFirstWrite) {
  const std::pair<pb::RequestOp, const char*> cases[] = {
      {kInvalidPut, "A put with an unknown lease"},
      {{pb::RangeRequest{.key = "lock", .revision = 99}}, "A read of a future revision"},
      {{pb::RangeRequest{.key = "lock", .revision = 3}},
       "A read of a compacted revision"}};
  for (const auto& [last, what] : cases) {
    State state = withFreeLock();
    EXPECT_FALSE(state.kv.compact(5));
    pb::TxnRequest request = takeLock();
    request.success.push_back(last);
    EXPECT_FALSE(apply::txn(state, request))
        << what << " must make the transaction fail.";
    EXPECT_EQ(state.kv.currentRev(), 7)
        << what << " must be found before the first write.";
  }
}

TEST(Repair, ChecksAndExecutesOnlyTheChosenBranch) {
  State state = withFreeLock();
  const auto first = apply::txn(
      state,
      txnOf({valueIs("lock", "free")},
            {{putOf("lock", "mine")}, {pb::RangeRequest{.key = "lock", .revision = 7}}},
            {kInvalidPut}));
  EXPECT_TRUE(first && first->succeeded)
      << "The compare holds and its branch is valid, so the transaction must succeed.";
  const auto second = apply::txn(
      state, txnOf({valueIs("lock", "free")}, {kInvalidPut}, {{putOf("door", "shut")}}));
  EXPECT_TRUE(second && !second->succeeded)
      << "A false compare is no error, and selects the branch failure.";
  EXPECT_EQ(keys(state), "door=shut lock=mine")
      << "The put of each chosen branch must run.";
  EXPECT_EQ(state.kv.currentRev(), 9) << "Each put must run only once.";
  EXPECT_FALSE(apply::txn(state, txnOf({valueIs("lock", "free")}, {},
                                       {{putOf("door", "open")}, kInvalidPut})))
      << "The branch failure must be checked too, if it is the chosen one.";
  EXPECT_EQ(valueOf(state, "door"), "shut") << "A rejected branch must change no key.";
}

TEST(Repair, ReturnsTheOutcomeOfARequestThatItCanDecode) {
  State state = withFreeLock();
  const auto applied = applyEntry(state, entryOf(20, takeLockAndRead()), noClient);
  ASSERT_TRUE(applied) << "A request that all members reject must not stop the member.";
  EXPECT_EQ(applied->outcome.refusal, mvcc::Errc::FutureRev)
      << "The outcome must still hold the rejection.";
  EXPECT_TRUE(applied->outcome.budget)
      << "The request must get its budget from budgetFor.";
}

}  // namespace
}  // namespace story
