// Submitting commands to running replicas, across restarts, snapshots and failures.
#include "raftembed/replica.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <thread>

#include "base/rounds_test.hpp"
#include "raftembed/replicas_test.hpp"

namespace raftembed::test {
namespace {

std::future<Reply> submitLater(Replica& replica, std::string command) {
  const auto reply = std::make_shared<std::promise<Reply>>();
  const auto rejection = replica.submit(
      std::move(command), [reply](Reply late) { reply->set_value(std::move(late)); });
  if (rejection) reply->set_value(*rejection);
  return reply->get_future();
}

TEST_F(Replicas, EachSubmitterGetsItsOwnResultAndAllReplicasAgree) {
  found(3);
  std::vector<std::future<Reply>> replies;
  for (std::size_t i = 0; i < 60; ++i) {
    replies.push_back(submitLater(replica(i % 3), {static_cast<char>('A' + i)}));
  }
  for (std::size_t i = 0; i < replies.size(); ++i) {
    const Reply reply = replies[i].get();
    ASSERT_TRUE(reply.isApplied()) << reply.error;
    EXPECT_EQ(journal(i % 3).text().at(std::stoul(reply.result) - 1),
              static_cast<char>('A' + i));
  }
  EXPECT_EQ(replica(1).submit("").result, "60") << "an empty command is applied too";
  for (std::size_t i = 0; i < 3; ++i) catchUp(i);
  EXPECT_EQ(journal(0).text(), journal(1).text());
  EXPECT_EQ(journal(0).text(), journal(2).text());
}

TEST_F(Replicas, BlockingCallsFromApplyAreRejected) {
  found(1);
  journal(0).onCall = [&] {
    for (const Reply& reply : {replica(0).submit("inner"), replica(0).readBarrier(),
                               replica(0).addLearner(url(1))}) {
      EXPECT_EQ(reply.outcome, Outcome::Rejected);
      EXPECT_THAT(reply.error, HasSubstr("must not wait for its replica"));
    }
    return "called";
  };
  ASSERT_EQ(replica(0).submit("call").result, "called");
  EXPECT_EQ(replica(0).submit("x").result, "1");
}

TEST_F(Replicas, AReplayedEntryDoesNotAnswerARequestOfTheNextRun) {
  found(1);
  ASSERT_EQ(replica(0).submit("old").result, "3");
  Journal::Pause pause;
  ASSERT_EQ(open(0, options(0), [&](Journal& fresh) { fresh.pause = &pause; }), "");
  std::future<Reply> reply = submitLater(replica(0), "new");
  pause.resume.set_value();
  EXPECT_EQ(reply.get().result, "6");
  close(0);
}

TEST_F(Replicas, RestartsTwiceFromItsSnapshotAndLog) {
  common_.snapshotCount = 4;
  std::string expected;
  for (int run = 0; run < 3; ++run) {
    found(1);
    EXPECT_EQ(journal(0).text(), expected);
    EXPECT_EQ(journal(0).restores, run == 0 ? 0 : 1);
    fillUntilSnapshot(0);
    expected = journal(0).text();
  }
}

TEST_F(Replicas, CatchesUpFromTheLeadersSnapshotAfterAFailedRestore) {
  common_.snapshotCount = 4;
  found(3);
  const std::size_t lead = leader();
  const std::size_t late = (lead + 1) % 3;
  close(late);
  // A sanitizer needs many seconds for the largest command, so it gets a smaller one.
  const std::size_t bytes = std::min(kMaxCommandBytes, base::rounds(kMaxCommandBytes));
  ASSERT_TRUE(replica(lead).submit(std::string(bytes, 'x')).isApplied());
  fillUntilSnapshot(lead);

  // The replica may have a snapshot of its own, which must not fail.
  const auto failsIfLarge = [](Journal& fresh) { fresh.maxRestoreBytes = 1000; };
  ASSERT_EQ(open(late, options(late), failsIfLarge), "");
  EXPECT_THAT(journal(late).fatalError(), HasSubstr("StateMachine::restore has failed"));
  EXPECT_EQ(replica(late).readBarrier().outcome, Outcome::Rejected);
  EXPECT_THAT(open(late, options(late), failsIfLarge), HasSubstr("restore has failed"));

  ASSERT_EQ(open(late), "");
  catchUp(late);
  EXPECT_TRUE(journal(late).text() == journal(lead).text());
}

TEST_F(Replicas, AFailedSnapshotStopsTheReplicaAndLosesNothing) {
  common_.snapshotCount = 8;
  found(1);
  journal(0).failsToWrite = true;
  std::string applied;
  ASSERT_TRUE(eventually([&] {
    if (!replica(0).submit("x").isApplied()) return true;
    applied += "x";
    return false;
  }));
  EXPECT_THAT(journal(0).fatalError(), HasSubstr("SnapshotWriter has failed"));
  found(1);
  EXPECT_THAT(journal(0).text(), testing::AnyOf(applied, applied + "x"));
}

TEST_F(Replicas, AnExceptionFromApplyStopsTheReplica) {
  found(1);
  ASSERT_TRUE(eventually([&] { return journal(0).leads.load(); }));
  EXPECT_EQ(replica(0).submit("throw").outcome, Outcome::Unknown);
  EXPECT_THAT(journal(0).fatalError(), HasSubstr("apply has thrown \"bad command\""));
  EXPECT_FALSE(journal(0).leads);
  EXPECT_EQ(replica(0).submit("x").outcome, Outcome::Rejected);
  EXPECT_THAT(replica(0).status().stopReason, HasSubstr("bad command"));
}

TEST_F(Replicas, WithoutALeaderACommandIsRejectedAndNeverApplied) {
  found(2);
  close(0);
  close(1);
  common_.requestTimeout = milliseconds(100);
  ASSERT_EQ(open(0), "");
  EXPECT_EQ(replica(0).submit("lost").outcome, Outcome::Rejected);
  EXPECT_EQ(replica(0).readBarrier().outcome, Outcome::Rejected);
  common_.requestTimeout = milliseconds(30'000);
  ASSERT_EQ(open(1), "");
  catchUp(1);
  EXPECT_EQ(replica(1).submit("kept").result, "4");
}

TEST_F(Replicas, DestructionEndsTheCallsInFlightWhoseCommandsMayStillBeApplied) {
  found(2);
  const std::size_t lead = leader();
  Journal::Pause pause;
  journal(lead).pause = &pause;
  Replica& doomed = replica(lead);
  auto blocking = std::async(std::launch::async, [&] { return doomed.submit("a"); });
  ASSERT_TRUE(eventually([&] { return journal(1 - lead).text() == "a"; }));
  std::future<Reply> callback = submitLater(doomed, "b");
  ASSERT_TRUE(eventually([&] { return journal(1 - lead).text() == "ab"; }));

  std::thread destroyer([&] { close(lead); });
  EXPECT_EQ(blocking.get().outcome, Outcome::Unknown);
  EXPECT_EQ(callback.get().outcome, Outcome::Unknown);
  pause.resume.set_value();
  destroyer.join();
}

TEST_F(Replicas, BlockedCallbacksLimitTheQueueButDelayNeitherRaftNorBlockingCalls) {
  common_.maxPendingCommands = 2;
  std::promise<void> resume;
  common_.log = [resumed = resume.get_future().share()](const auto&) { resumed.wait(); };
  found(1);
  std::future<Reply> first = submitLater(replica(0), "a");
  EXPECT_EQ(replica(0).submit("b").result, "2");
  std::future<Reply> second = submitLater(replica(0), "c");
  catchUp(0);
  EXPECT_EQ(replica(0).submit("over the limit").outcome, Outcome::Rejected);
  resume.set_value();
  EXPECT_EQ(first.get().result, "1");
  EXPECT_EQ(second.get().result, "3");
  EXPECT_EQ(replica(0).submit("d").result, "4");
}

TEST_F(Replicas, ACallbackMaySubmitAndStop) {
  found(1);
  std::promise<std::string> nested;
  ASSERT_FALSE(replica(0).submit("a", [&](const Reply&) {
    const Reply reply = replica(0).submit("b");
    replica(0).stop();
    nested.set_value(reply.result);
  }));
  EXPECT_EQ(nested.get_future().get(), "2");
  EXPECT_EQ(submitLater(replica(0), "c").get().outcome, Outcome::Rejected);
  EXPECT_EQ(replica(0).readBarrier().outcome, Outcome::Rejected);
  EXPECT_TRUE(replica(0).submit("d", nullptr));
}

}  // namespace
}  // namespace raftembed::test
