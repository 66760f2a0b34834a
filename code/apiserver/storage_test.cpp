#include "apiserver/storage.hpp"

#include <gtest/gtest.h>

#include "apiserver/naive.hpp"
#include "apiserver/pods_test.hpp"

namespace apiserver::test {
namespace {

TEST(NaiveUpdate, LosesAConcurrentWrite) {
  Pods pods;
  pods.put("web", "pod");
  pods.beforeCall(2, [&] { pods.put("web", "pod+node"); });
  EXPECT_FALSE(naiveAppend(pods.etcd, kPods + "web", "+label"));
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "web=pod+label@4");
}

// INV-KUBERNETES-1
TEST(Create, SucceedsOnlyWhileTheNameIsFree) {
  Pods pods;
  EXPECT_EQ(wordsOf(pods.storage.create("web", "first")), "web=first@2");
  EXPECT_EQ(wordsOf(pods.storage.create("web", "second")), "409 AlreadyExists");
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn Txn ");
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "web=first@2");
  pods.erase("web");
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "404 NotFound");
  EXPECT_EQ(wordsOf(pods.storage.create("web", "third")), "web=third@4");
}

// INV-KUBERNETES-1
TEST(GuaranteedUpdate, RetriesOnTopOfAConcurrentWrite) {
  Pods pods;
  pods.put("web", "pod");
  pods.beforeCall(2, [&] { pods.put("web", "pod+node"); });
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("+label"))),
            "web=pod+node+label@4")
      << "an update must detect a concurrent write, and must not overwrite it";
  EXPECT_EQ(pods.etcd.takeCalls(), "Range Txn Txn ");
}

// INV-KUBERNETES-1
TEST(GuaranteedUpdate, DoesNotRecreateADeletedObject) {
  Pods pods;
  pods.put("web", "pod");
  pods.beforeCall(2, [&] { pods.erase("web"); });
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("!"))), "404 NotFound");
  EXPECT_EQ(pods.etcd.revision(), 3);
}

TEST(GuaranteedUpdate, NeedsNoReadWithACachedObject) {
  Pods pods;
  pods.put("web", "a");
  const Object cached{"web", "a", 2};
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("b"), cached)),
            "web=ab@3");
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn ");
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("c"), cached)),
            "web=abc@4");
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn Txn ");
}

TEST(GuaranteedUpdate, WritesNothingIfTheDataIsUnchanged) {
  Pods pods;
  pods.put("web", "a");
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append(""))), "web=a@2");
  EXPECT_EQ(pods.etcd.takeCalls(), "Range ");
}

// INV-KUBERNETES-1
TEST(GuaranteedUpdate, DoesNotSkipAWriteBecauseOfAStaleCache) {
  Pods pods;
  pods.put("web", "a");
  pods.put("web", "b");
  const auto setToA = [](const Object&) -> Result<std::string> {
    return std::string("a");
  };
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", setToA, Object{"web", "a", 2})),
            "web=a@4");
}

TEST(GuaranteedUpdate, DoesNotRetryAWriteWhoseResponseIsLost) {
  Pods pods;
  pods.put("web", "a");
  pods.beforeCall(2, [&] { pods.etcd.nextError = base::Errc::DeadlineExceeded; });
  EXPECT_EQ(pods.storage.guaranteedUpdate("web", append("b")).error(),
            base::Errc::DeadlineExceeded);
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "web=ab@3");
}

// INV-KUBERNETES-1
TEST(Update, ConflictsIfTheResourceVersionIsOld) {
  Pods pods;
  pods.put("web", "a");
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "b", 2})), "web=b@3");
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "c", 2})), "409 Conflict");
  pods.beforeCall(2, [&] { pods.put("web", "d"); });
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "c", 3})), "409 Conflict");
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "web=d@4");
}

// INV-KUBERNETES-1
TEST(Update, ConflictsWithARecreatedObjectThatHasTheSameData) {
  Pods pods;
  pods.put("web", "a");
  pods.beforeCall(2, [&] {
    pods.erase("web");
    pods.put("web", "a");
  });
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "b", 2})), "409 Conflict");
}

TEST(Update, DoesNotConflictBecauseOfAStaleCache) {
  Pods pods;
  pods.put("web", "a");
  pods.put("web", "b");
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "c", 3}, Object{"web", "a", 2})),
            "web=c@4");
}

// INV-KUBERNETES-2
TEST(List, ShowsOneRevisionOnAllPages) {
  Pods pods;
  for (const char* name : {"a", "a-1", "c"}) pods.put(name, "1");
  const Result<List> first = pods.storage.list(1);
  ASSERT_EQ(wordsOf(first), "at 4: a=1@2 ...");
  pods.put("a-1", "2");
  pods.put("b", "2");
  const Result<List> second = pods.storage.list(1, *first->next);
  ASSERT_EQ(wordsOf(second), "at 4: a-1=1@3 ...");
  pods.erase("c");
  EXPECT_EQ(wordsOf(pods.storage.list(1, *second->next)), "at 4: c=1@4");
}

// INV-KUBERNETES-2
TEST(List, ExpiresWhenItsRevisionIsCompacted) {
  Pods pods;
  for (const char* name : {"a", "b"}) pods.put(name, "1");
  const ContinueToken next = *pods.storage.list(1)->next;
  pods.putNode();
  pods.compact(3);
  EXPECT_EQ(wordsOf(pods.storage.list(1, next)), "at 3: b=1@3");
  pods.compact(4);
  EXPECT_EQ(wordsOf(pods.storage.list(1, next)), "410 Expired");
  EXPECT_EQ(wordsOf(pods.storage.list()), "at 4: a=1@2 b=1@3");
}

TEST(List, ExcludesResourcesWithSimilarNames) {
  Pods pods;
  pods.etcd.execute(pb::PutRequest{.key = "/registry/pods.example.com/a"});
  pods.etcd.execute(pb::PutRequest{.key = "/registry/podsets/a"});
  EXPECT_EQ(wordsOf(pods.storage.list()), "at 3:");
}

}  // namespace
}  // namespace apiserver::test
