// Tests that the memory of unread events is bounded, and one stream's work does not stop
// the others.
#include <gmock/gmock.h>

#include "etcdserver/services/concurrency.hpp"
#include "etcdserver/services/watches.hpp"
#include "etcdserver/testing/members_test.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver {
namespace {

using namespace test;

// The client's side of a call.
struct Client {
  std::vector<std::string> messages() {
    const csp::MutexLock locked(lock);
    return received;
  }
  // Returns the revision of each event, in the order in which the events were sent.
  std::vector<std::int64_t> revisions() {
    std::vector<std::int64_t> all;
    for (const std::string& bytes : messages()) {
      const auto response = pb::unmarshal<pb::WatchResponse>(bytes);
      for (const pb::Event& event : response->events) all.push_back(event.kv.modRevision);
    }
    return all;
  }
  bool receives(std::size_t events) {
    return eventually([&] { return revisions().size() >= events; });
  }

  csp::Atomic<bool> isReading = true;
  csp::Atomic<bool> hasUnread = false;     // confirmations of watchers do not count
  csp::Atomic<bool> blocksSender = false;  // stands for work that takes a long time
  csp::Atomic<bool> hasBlockedSender = false;
  csp::Atomic<bool> hasLeft = false;
  csp::Atomic<Code> status = Code::Ok;
  csp::AnnotatedMutex lock;
  std::vector<std::string> received RAFT_GUARDED_BY(lock);
};

struct FakeCall final : grpc::Call {
  FakeCall(Client& itsClient, grpc::Request request)
      : client(itsClient), asked(std::move(request)) {}
  const grpc::Request& request() const override { return asked; }
  void answer(std::string_view message) override { send(message); }
  void end(Status status) override { client.status = status.code; }
  bool send(std::string_view message) override {
    while (client.blocksSender) {
      client.hasBlockedSender = true;
      (void)csp::after(1ms).recv();
    }
    if (!client.isReading && message.size() > 100) client.hasUnread = true;
    const csp::MutexLock locked(client.lock);
    client.received.emplace_back(message);
    return true;
  }
  bool hasRoom() override { return client.isReading || !client.hasUnread; }
  bool isOver() const override { return client.hasLeft; }
  bool postpone() override { return false; }

  Client& client;
  const grpc::Request asked;
};

// A Watches with its own store. The member only provides the server's identity.
struct Member {
  explicit Member(WatchLimits limits) : watches(service, limits) {}
  ~Member() {
    for (Client& each : clients) each.blocksSender = false;
    etcds.server(1).stop();
  }

  void apply(pb::Request request) { store.apply(entryOf(++index, std::move(request))); }
  void fill(const char* prefix, int keys, std::size_t valueBytes = 0) {
    for (int i = 0; i < keys; ++i) {
      apply(putOf(base::text(prefix, i), std::string(valueBytes, 'v').c_str()));
    }
  }
  template <class Request>
  grpc::CallPtr call(const char* method, const Request& r) {
    return std::make_unique<FakeCall>(clients.emplace_back(),
                                      grpc::Request{method, pb::marshal(r)});
  }
  Client& watch(const pb::WatchCreateRequest& r, bool isReading = true) {
    watches.add(call(kWatch, pb::WatchRequest{r}));
    Client& client = clients.back();
    EXPECT_TRUE(eventually([&] { return !client.messages().empty(); }));
    client.isReading = isReading;
    return client;
  }
  std::vector<Client*> watchWithoutReading(int count, const pb::WatchCreateRequest& r) {
    std::vector<Client*> stalled;
    while (std::ssize(stalled) < count) stalled.push_back(&watch(r, false));
    return stalled;
  }
  // Checks that a new watcher gets an event with a value of this size.
  void expectEvent(std::size_t valueBytes) {
    Client& client = watch({.key = "other"});
    apply(putOf("other", std::string(valueBytes, 'v').c_str()));
    EXPECT_TRUE(client.receives(1));
    client.hasLeft = true;
  }

  Etcds etcds{1};
  const raftdaemon::Flags flags{};
  backend::Backend store;
  csp::Atomic<raftpb::Index> index = 0;
  std::deque<Client> clients;
  const Service service{flags, etcds.server(1), store};
  Watches watches;
};

constexpr WatchLimits kTight{1000, 10'000, 25'000, 1h};
const pb::WatchCreateRequest kPrefix{.key = "k", .rangeEnd = "l", .prevKv = true};
const pb::DeleteRangeRequest kDeleteAll{"k", "l"};

// Waits until `atLeast` clients have unread events, gives the others time to get theirs
// too, and returns how many have some.
std::ptrdiff_t countServed(const std::vector<Client*>& clients, std::ptrdiff_t atLeast) {
  const auto count = [&] {
    return std::ranges::count_if(clients, [](Client* c) { return c->hasUnread.load(); });
  };
  EXPECT_TRUE(eventually([&] { return count() >= atLeast; }));
  (void)csp::after(300ms).recv();
  return count();
}

// INV-WATCH-1, INV-WATCH-4
TEST(UnreadEvents, OfLargeRevisionsShareOneLimitAndArriveLater) {
  Member member(kTight);
  // The first revision is large by its records, and the second by its bytes.
  for (const auto& [keys, valueBytes] : {std::pair(1100, 0U), std::pair(3, 10'000U)}) {
    member.fill("k", keys, valueBytes);
    const std::vector<Client*> stalled = member.watchWithoutReading(8, kPrefix);
    Client& ofOneKey = member.watch({.key = "k1"});
    member.apply(kDeleteAll);
    std::vector expected(static_cast<std::size_t>(keys), member.service.revision());
    ASSERT_EQ(countServed(stalled, 1), 1);
    EXPECT_TRUE(ofOneKey.receives(1));
    member.expectEvent(5000);
    member.apply(putOf("k", ""));
    expected.push_back(member.service.revision());
    for (Client* each : stalled) each->isReading = true;
    for (Client* each : stalled) {
      ASSERT_TRUE(each->receives(expected.size()));
      EXPECT_EQ(each->revisions(), expected);
      each->hasLeft = true;
    }
    member.apply(kDeleteAll);
  }
}

// INV-WATCH-1, INV-WATCH-4
TEST(UnreadEvents, OfMediumSlicesShareOneLimitWhileSmallWatchersGoOn) {
  Member member(kTight);
  member.fill("k", 1, 9000);
  std::vector<Client*> stalled;
  for (int i = 0; i < 12; ++i) {
    const pb::WatchRequest r{pb::WatchCreateRequest{.key = "k0", .startRevision = 2}};
    grpc::CallPtr call = member.call(kWatch, r);
    stalled.push_back(&member.clients.back());
    stalled.back()->isReading = false;
    member.watches.add(std::move(call));
  }
  EXPECT_EQ(countServed(stalled, 6), 6) << "three slices fill each of the two totals";

  Client& small = member.watch({.key = "s", .rangeEnd = "t"});
  member.fill("s", 100, 100);
  ASSERT_TRUE(small.receives(100));
  const std::vector<std::int64_t> seen = small.revisions();
  for (std::size_t i = 0; i < seen.size(); ++i) EXPECT_EQ(seen[i], 3 + std::int64_t(i));
  for (Client* each : stalled) each->isReading = true;
  for (Client* each : stalled) {
    ASSERT_TRUE(each->receives(1));
    EXPECT_THAT(each->revisions(), testing::ElementsAre(2));
  }
}

TEST(UnreadEvents, AreReleasedWhenTheirClientLeaves) {
  Member member(kTight);
  member.fill("k", 1100);
  const std::vector<Client*> stalled = member.watchWithoutReading(3, kPrefix);
  member.apply(kDeleteAll);
  for (int served = 1; served <= 3; ++served) {
    ASSERT_EQ(countServed(stalled, served), served);
    // Only one client may leave, although the next one may be served at once.
    const auto holder = std::ranges::find_if(
        stalled, [](Client* each) { return each->hasUnread && !each->hasLeft; });
    ASSERT_TRUE(holder != stalled.end());
    (*holder)->hasLeft = true;
  }
}

TEST(UnreadEvents, EndTheirStreamOnlyIfTheMemoryIsExhausted) {
  Member member({1000, 10'000, 25'000, 50ms});
  Client& harmless = member.watch({.key = "m"}, false);
  member.apply(putOf("m", std::string(5000, 'v').c_str()));
  Client& stalled = member.watch({.key = "k"}, false);
  member.apply(putOf("k", std::string(30'000, 'v').c_str()));
  ASSERT_TRUE(eventually([&] { return stalled.status == Code::Unavailable; }));
  member.expectEvent(30'000);
  EXPECT_EQ(harmless.status, Code::Ok);
}

TEST(SlowDelivery, OfALargeRevisionPausesOnlyItsStream) {
  Member member({});
  member.fill("k", 1100);
  Client& large = member.watch(kPrefix);
  large.blocksSender = true;
  member.apply(kDeleteAll);
  std::vector expected(1100, member.service.revision());
  ASSERT_TRUE(eventually([&] { return large.hasBlockedSender.load(); }));
  member.apply(putOf("k", ""));
  expected.push_back(member.service.revision());
  member.expectEvent(1);
  large.blocksSender = false;
  ASSERT_TRUE(large.receives(expected.size()));
  EXPECT_EQ(large.revisions(), expected);
}

// Only one large slice is built at a time, so the next one depends on this one's end.
TEST(SlowDelivery, OfALargeSliceToAClientThatLeavesDoesNotBlockTheNextSlice) {
  Member member(kTight);
  member.fill("k", 1100);
  Client& leaving = member.watch(kPrefix);
  leaving.blocksSender = true;
  member.apply(kDeleteAll);
  ASSERT_TRUE(eventually([&] { return leaving.hasBlockedSender.load(); }));
  leaving.hasLeft = true;
  leaving.blocksSender = false;
  ASSERT_TRUE(eventually([&] { return leaving.status == Code::Canceled; }));
  member.expectEvent(30'000);
}

// The Lock and Election services on top of the member's Watches.
struct Queues : Member {
  Queues() : Member({}) {}

  void take(grpc::CallPtr call) {
    if (call->request().method == kWatch) return watches.add(std::move(call));
    const auto txn = *pb::unmarshal<pb::TxnRequest>(call->request().message);
    apply(txn);
    const pb::TxnRequest get{{}, {txn.success.back(), txn.success.back()}, {}};
    call->answer(pb::marshal(std::get<pb::TxnResponse>(store.query(get).response)));
  }

  Concurrency concurrency{service, [this](auto call) { take(std::move(call)); }};
};

TEST(SlowDelivery, ToAnObserverOfALongQueuePausesOnlyThatObserver) {
  Queues member;
  member.fill("e/", 1100);
  member.concurrency.take(member.call(kObserve, pb::LeaderRequest{"e"}));
  Client& observer = member.clients.back();
  ASSERT_TRUE(eventually([&] { return observer.messages().size() == 1; }));
  observer.blocksSender = true;
  for (const char* value : {"1", "2"}) member.apply(putOf("e/0", value));
  ASSERT_TRUE(eventually([&] { return observer.hasBlockedSender.load(); }));
  member.expectEvent(1);
  observer.blocksSender = false;
  ASSERT_TRUE(eventually([&] { return observer.messages().size() == 3; }));
  EXPECT_EQ(pb::unmarshal<pb::LeaderResponse>(observer.messages()[2])->kv.value, "2");
}

TEST(SlowDelivery, ToAWaiterInALongQueuePausesOnlyThatWaiter) {
  Queues member;
  member.fill("l/x", 1100);  // deleted keys are scanned until they are compacted
  member.apply(pb::DeleteRangeRequest{"l/", "l0"});
  member.apply(putOf("l/holder", ""));
  member.apply(pb::LeaseGrantRequest{600, 1});
  member.concurrency.take(member.call(kLock, pb::LockRequest{"l", 1}));
  Client& waiter = member.clients.back();
  waiter.blocksSender = true;
  member.apply(pb::DeleteRangeRequest{"l/holder"});
  ASSERT_TRUE(eventually([&] { return waiter.hasBlockedSender.load(); }));
  member.expectEvent(1);
  waiter.blocksSender = false;
  EXPECT_TRUE(eventually([&] { return !waiter.messages().empty(); }));
}

}  // namespace
}  // namespace etcdserver
