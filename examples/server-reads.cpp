// The example of the chapter server-reads: member 1 leads, entry 7 sets the colour to red
// and entry 8 to blue, and clients read the colour at member 2.
#include <deque>

#include "drivers.hpp"

namespace story {
namespace {

class Example : public Drivers<Colour> {
 protected:
  void SetUp() override {
    start();
    for (const char* colour : {"white", "green", "red"}) propose(1, colour);
    EXPECT_EQ(applied(2), 7U);
    intercepts_ = [this](const Message& m) {
      if (m.type == MsgReadIndex) ++requests_;
      if (m.type == MsgReadIndexResp) responses_.push_back(m);
      return m.type == MsgReadIndexResp || (m.type == MsgApp && m.to == 2 && lags_);
    };
  }

  // Starts a read, as Server::run does. The client looks at the store when it may.
  void read(int client) {
    driver(2).addRead([this, client] { look(client); });
    driver(2).startReads();
    settle();
  }

  void look(int client) {
    seen_[client] = application(2).value;
    if (isTalkative_) say("client ", client, " reads ", seen_[client]);
  }

  void writeBlue() {
    propose(1, "blue");
    EXPECT_EQ(application(1).value, "blue");
    say("the write of blue succeeds at the leader, as entry ", applied(1));
  }

  // Delivers the oldest response that is in the network.
  void respond() {
    const Message m = responses_.front();
    responses_.pop_front();
    if (isTalkative_) say("read index ", m.index, " arrives");
    deliver(m);
    settle();
  }

  void catchUp() {
    say("member 2 receives entry 8");
    lags_ = false;
    passTicks(1);
  }

  Row logRow(const std::string& label, NodeId id) {
    Row row{.label = label, .from = 6};
    const auto entries = driver(id).log().entries(6, lastIndex(id) + 1, 1024);
    for (const auto& entry : *entries) {
      row.cells.push_back({.text = text(entry.data.view())});
    }
    return row.with({fact("colour", application(id).value)});
  }

  bool lags_ = false;  // no entry reaches member 2
  bool isTalkative_ = true;
  int requests_ = 0;
  std::deque<Message> responses_;
  std::map<int, std::string> seen_;
};

// Client 2 waits for client 1's request. The mistake is the caller's, so this run expects
// the harm.
TEST_F(Example, SharedRequest) {  // shows harm
  lags_ = true;
  std::vector<int> sharing{1};
  say("client 1 starts a read");
  driver(2).addRead([&] {
    for (const int client : sharing) look(client);
  });
  driver(2).startReads();
  settle();
  writeBlue();
  say("client 2 starts a read");
  sharing.push_back(2);
  respond();
  catchUp();
  EXPECT_EQ(seen_[2], "red");
}

TEST_F(Example, SecondReader) {
  lags_ = true;
  say("client 1 starts a read");
  read(1);
  writeBlue();
  say("client 2 starts a read");
  read(2);
  while (!responses_.empty()) respond();
  catchUp();
  EXPECT_EQ(seen_[2], "blue") << "a read must see every write that completed before it";
}

TEST_F(Example, SlowLeader) {
  isTalkative_ = false;
  read(1);
  say("   0 ms: request 1 leaves");
  for (int attempt = 1; attempt <= 14 && seen_.empty(); ++attempt) {
    passTicks(5);
    driver(2).retryReads();
    passTicks(1);
    respond();
    if (attempt > 2) continue;
    say(attempt == 1 ? " " : "", 500 * attempt, " ms: request ", attempt + 1, " leaves");
    say(attempt == 1 ? " " : "", 500 * attempt + 100, " ms: response ", attempt,
        " arrives");
  }
  say(seen_.empty() ? text("after ", requests_, " requests, client 1 has no value")
                    : "client 1 reads " + seen_[1]);
  EXPECT_EQ(seen_[1], "red") << "a slow response must still serve the read";
}

TEST_F(Example, BusyApplication) {
  up_.at(2).isApplying = false;
  writeBlue();
  say("member 2 has enqueued entry ", up_.at(2).member->handedOver(),
      ", and applied entry ", applied(2));
  read(2);
  respond();
  say("member 2's apply thread continues");
  up_.at(2).isApplying = true;
  settle();
  EXPECT_EQ(seen_[2], "blue") << "a read must wait until its read index is applied";
}

// Equal start times make the IDs repeat, like a counter that always starts at 1. The
// mistake is the caller's, so this run expects the harm.
TEST_F(Example, SameIds) {  // shows harm
  read(1);
  lags_ = true;
  writeBlue();
  restart(2);
  say("member 2 restarts with its first IDs; client 2 starts a read");
  passTicks(1);
  read(2);
  respond();
  EXPECT_EQ(seen_[2], "red");
}

TEST_F(Example, Whole) {
  isTalkative_ = false;
  const auto sayProgress = [&](const std::string& event) {
    const auto blue =
        std::ranges::count(seen_, "blue", [](auto& each) { return each.second; });
    say(event, "       ", requests_, "    ", seen_.size() - blue, "    ", blue);
  };
  say("                                 requests  red  blue");
  lags_ = true;
  read(1);
  sayProgress("client 1 starts a read           ");
  propose(1, "blue");
  for (int client = 2; client <= 100; ++client) read(client);
  sayProgress("blue is written; 99 reads start  ");
  respond();
  sayProgress("read index 7 arrives             ");
  responses_.clear();
  passTicks(5);
  driver(2).retryReads();
  settle();
  sayProgress("response 2 is lost; 500 ms pass  ");
  EXPECT_EQ(responses_.front().index, 8U);
  respond();
  sayProgress("read index 8 arrives             ");
  EXPECT_EQ(seen_.size(), 1U);
  lags_ = false;
  passTicks(1);
  sayProgress("member 2 applies entry 8         ");
  EXPECT_EQ(seen_.size(), 100U);
  for (const auto& [client, colour] : seen_) {
    EXPECT_EQ(colour, client == 1 ? "red" : "blue") << "only client 1 precedes the write";
  }
  EXPECT_EQ(requests_, 3);
}

using Opening = Example;

TEST_F(Opening, FollowerLags) {
  lags_ = true;
  propose(1, "blue");
  EXPECT_EQ(commit(1), 8U);
  Row behind = logRow("member 2", 2);
  behind.cells.push_back({.text = "blue", .look = "absent"});
  Story(6, 8).draw("lag", {logRow("member 1", 1), behind, logRow("member 3", 3)});
}

}  // namespace
}  // namespace story
