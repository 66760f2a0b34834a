// Tests how the proposer thread forms and ends its batches, and which writes it serves.
#include "etcdserver/services/write_pipeline.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <string>

#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/services/keys.hpp"
#include "etcdserver/testing/solo_member_test.hpp"

namespace etcdserver {
namespace {

using namespace test;

// A pipeline on a member that follows a fake leader. The test decides which batches count
// as applied, and each call ends with "ok" or with the message of its batch's error.
class Pipeline : public testing::Test {
 protected:
  struct Prepared {
    std::size_t writes;
    csp::Channel<apply::Outcome> lastApplied;

    void markApplied() const { lastApplied.send({}); }
  };

  ~Pipeline() override {
    member.server.stop();
    for (const Prepared& each : batches) {  // ends them without a poll
      csp::select(csp::send(each.lastApplied, apply::Outcome(), [] {}),
                  csp::otherwise([] {}));
    }
  }

  void start(csp::Duration pollInterval = 1ms) {
    pipeline.emplace(member.server, std::bind_front(&Pipeline::prepare, this),
                     pollInterval);
  }

  WritePipeline::Batch prepare(const csp::Context&, std::vector<Job> jobs) {
    const auto applied = csp::Channel<apply::Outcome>::make(1);
    const auto all = std::make_shared<std::vector<Job>>(std::move(jobs));
    prepared.send({all->size(), applied});
    const auto finish = [all, applied](Error error) {
      for (const Job& job : *all) {
        job.call->end(applied.size() > 0 ? Status()
                                         : Status{Code::Unknown, error.message()});
      }
    };
    return {raftpb::Entries(all->size()), applied, finish};
  }

  RecordingPtr writeAt(csp::TimePoint arrival) {
    RecordingPtr client = recordingOf();
    client->request.came = arrival;
    pipeline->add({recordedCall(client)});
    return client;
  }
  RecordingPtr write(int count = 1) {
    RecordingPtr client;
    for (int i = 0; i < count; ++i) client = writeAt(commonArrival);
    return client;
  }
  RecordingPtr writeThatExpiresSoon() {
    return writeAt(csp::Clock::now() - raftnet::kRequestTimeout + 200ms);
  }

  // The proposer thread is blocked in prepare() until this call.
  Prepared next() { return batches.emplace_back(*prepared.recv()); }
  bool isPreparing() { return prepared.waitingSenders() > 0; }
  bool staysIdle() {
    std::ignore = csp::after(30ms).recv();
    return !isPreparing();
  }

  // Returns a batch of `count` writes. One further write is in flight before it.
  Prepared batchOf(int count) {
    write();
    EXPECT_TRUE(eventually([&] { return isPreparing(); }));
    write(count);
    next();
    return next();
  }

  static std::string messageOf(Error error) { return error.message(); }

  // The pipeline splits a batch whose calls have arrived far apart. With one arrival time
  // in the future, a slow machine neither splits a batch nor makes it time out.
  const csp::TimePoint commonArrival = csp::fromNow(1h);
  server::test::FakePeer leader;
  SoloMember member{SoloOptions{.urlsOfVoter9 = {leader.url()}}};
  const csp::Channel<Prepared> prepared = csp::Channel<Prepared>::make(0);
  std::vector<Prepared> batches;
  std::optional<WritePipeline> pipeline;
};

TEST_F(Pipeline, ProposesWithoutWaitingUntilTooManyBatchesAreInFlight) {
  member.follow();
  start();
  const RecordingPtr first = write();
  next();
  while (batches.size() < WritePipeline::kMaxBatchesInFlight) {
    write();
    next();
  }
  write(3);
  EXPECT_TRUE(staysIdle());
  batches.front().markApplied();
  EXPECT_EQ(first->result(), "ok");
  EXPECT_EQ(next().writes, 3U);
}

TEST_F(Pipeline, ASmallBatchWaitsForMoreWritesOrForTheLargeBatchesInFlight) {
  member.follow();
  start(1h);
  EXPECT_EQ(batchOf(7).writes, 7U);
  write(3);
  EXPECT_TRUE(staysIdle());
  write();
  EXPECT_EQ(next().writes, 4U);
  write();
  EXPECT_TRUE(staysIdle());
  for (const Prepared& each : batches) each.markApplied();
  EXPECT_EQ(next().writes, 1U);
}

TEST_F(Pipeline, LimitsTheSizeOfABatch) {
  member.follow();
  start();
  EXPECT_EQ(batchOf(WritePipeline::kMaxBatchWrites + 1).writes,
            WritePipeline::kMaxBatchWrites);
  EXPECT_EQ(next().writes, 1U);
}

TEST_F(Pipeline, ALostBatchDoesNotHoldUpLaterWrites) {
  member.follow();
  start();
  batchOf(100);
  for (int i = 0; i < 2; ++i) {
    const RecordingPtr later = write();
    next().markApplied();
    EXPECT_EQ(later->result(), "ok");
  }
}

TEST_F(Pipeline, ALostBatchTimesOut) {
  member.follow();
  start();
  const RecordingPtr lost = writeThatExpiresSoon();
  next();
  EXPECT_EQ(lost->result(), messageOf(base::Errc::DeadlineExceeded));
}

TEST_F(Pipeline, WithoutALeaderAWriteTimesOutOrIsProposedOnceALeaderIsKnown) {
  start();
  const RecordingPtr early = writeThatExpiresSoon();
  next();
  EXPECT_EQ(early->result(), messageOf(base::Errc::DeadlineExceeded));
  const RecordingPtr late = write();
  const Prepared batch = next();
  std::ignore = csp::after(250ms).recv();  // several attempts time out
  member.follow();
  int proposals = 0;
  const auto count = [&] {
    for (const raftpb::Message& m : leader.takeMessages()) {
      proposals += m.type == raftpb::MessageType::MsgProp ? 1 : 0;
    }
    return proposals;
  };
  EXPECT_TRUE(eventually([&] { return count() > 0; }));
  batch.markApplied();
  EXPECT_EQ(late->result(), "ok");
  EXPECT_EQ(count(), 1);
}

TEST_F(Pipeline, ABatchFailsWhenAnEntryOfALaterTermIsApplied) {
  member.follow();
  start();
  const RecordingPtr lost = write();
  next();
  write();
  next();  // the first batch is now in flight
  member.step({.type = raftpb::MessageType::MsgApp,
               .from = 9,
               .term = 100,
               .logTerm = 1,
               .index = 2,
               .entries = {{.term = 100, .index = 3}},
               .commit = 3});
  EXPECT_EQ(lost->result(), messageOf(base::Errc::TimeoutDueToLeaderFail));
}

TEST_F(Pipeline, AllWritesFailWhenTheMemberStops) {
  member.follow();
  start();
  const RecordingPtr before = write();
  next();
  member.server.stop();
  const RecordingPtr after = write();
  next();
  pipeline.reset();
  EXPECT_EQ(before->seen().outcome, messageOf(base::Errc::Stopped));
  EXPECT_EQ(after->seen().outcome, messageOf(base::Errc::Stopped));
}

// Returns whether a successful put of this size has started a worker.
bool putNeedsWorker(std::size_t valueBytes, std::int64_t quotaBytes) {
  SoloMember member;
  const raftdaemon::Flags flags{.quotaBytes = quotaBytes};
  const Service service{flags, member.server, member.store};
  Keys keys(service);
  const pb::PutRequest put{.key = "a", .value = std::string(valueBytes, 'x')};
  const RecordingPtr client = recordingOf(pb::marshal(put), kPut);
  keys.write({recordedCall(client), decode<pb::PutRequest>});
  EXPECT_EQ(client->result(), "ok");
  return service.workers->threads() > 0;
}

TEST(PipelinedWrites, AreThoseThatAreSmallAndFarFromTheQuota) {
  EXPECT_FALSE(putNeedsWorker(100, 0));
  EXPECT_FALSE(putNeedsWorker(100, -1));
  EXPECT_TRUE(putNeedsWorker(WritePipeline::kMaxRequestBytes, 0));
  EXPECT_TRUE(putNeedsWorker(100, 10'000'000));
}

TEST(PipelinedWrites, DoNotWaitForTheCallbackOfAnInnerCall) {
  SoloMember member;
  Keys keys(member.service);
  const std::string put = pb::marshal(putOf("a", "1"));
  const auto gate = csp::Channel<csp::Unit>::make(0);
  const auto block = [gate](std::string_view) { return gate.recv().has_value(); };
  keys.write(
      {std::make_unique<InnerCall>(nullptr, kPut, put, block), decode<pb::PutRequest>});
  EXPECT_TRUE(eventually([&] { return gate.waitingReceivers() == 1; }));
  const RecordingPtr client = recordingOf(put, kPut);
  keys.write({recordedCall(client), decode<pb::PutRequest>});
  EXPECT_EQ(client->result(), "ok");
  gate.close();
}

}  // namespace
}  // namespace etcdserver
