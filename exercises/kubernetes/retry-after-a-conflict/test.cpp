// Retry an update after a conflict: other clients write between the read and the put.
#include <gtest/gtest.h>

#include "apiserver/pods_test.hpp"

namespace apiserver::test {
namespace {

// INV-KUBERNETES-1
TEST(Update, IsAppliedOnTopOfAConcurrentWrite) {
  Pods pods;
  pods.put("web", "pod");
  pods.beforeCall(2, [&] { pods.put("web", "pod+node"); });
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("+label"))),
            "web=pod+node+label@4")
      << "the update must be applied to the concurrent write";
  EXPECT_EQ(pods.etcd.takeCalls(), "Range Txn Txn ")
      << "the failed transaction already returns the current object";
}

TEST(Update, IsRetriedUntilNoWriteIntervenes) {
  Pods pods;
  int writes = 0;
  pods.etcd.beforeCall = [&] {
    if (writes < 20) pods.put("web", std::to_string(++writes));
  };
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("!"))), "web=20!@22")
      << "the update must be retried after every conflict";
}

TEST(Update, FailsIfTheObjectIsDeleted) {
  Pods pods;
  pods.put("web", "pod");
  pods.beforeCall(2, [&] { pods.erase("web"); });
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("!"))), "404 NotFound")
      << "a deleted object cannot be updated";
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("!"))), "404 NotFound")
      << "the caller must receive the error of the first read";
}

TEST(Update, StartsFromTheCachedObject) {
  Pods pods;
  pods.put("web", "a");
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append("b"), {{"web", "a", 2}})),
            "web=ab@3")
      << "the result has the revision of the write";
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn ") << "a correct cached object saves the read";
}

TEST(Update, IsNotMisledByAStaleCachedObject) {
  Pods pods;
  pods.put("web", "a");
  pods.put("web", "b");
  const Object stale{"web", "a", 2};
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "c", 3}, stale)), "web=c@4")
      << "tryUpdate rejects only the stale object, so it must see the current object";
  const auto setToA = [](const Object&) { return Result<std::string>("a"); };
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", setToA, stale)), "web=a@5")
      << "the data equals the stale object's data, but not the current data";
}

TEST(Update, WritesNothingIfTheDataIsUnchangedOrRejected) {
  Pods pods;
  pods.put("web", "a");
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", append(""))), "web=a@2")
      << "unchanged data keeps its resourceVersion";
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "b", 1})), "409 Conflict")
      << "the caller must receive the error of tryUpdate";
  EXPECT_EQ(pods.etcd.revision(), 2) << "neither update may write";
}

TEST(Update, IsNotRepeatedAfterALostResponse) {
  Pods pods;
  pods.put("web", "a");
  pods.beforeCall(2, [&] { pods.etcd.nextError = base::Errc::DeadlineExceeded; });
  EXPECT_EQ(pods.storage.guaranteedUpdate("web", append("b")).error(),
            base::Errc::DeadlineExceeded)
      << "the caller must receive etcd's error";
  EXPECT_EQ(wordsOf(pods.storage.get("web")), "web=ab@3")
      << "the first write was applied, so a retry applies the update twice";
}

}  // namespace
}  // namespace apiserver::test

// Tests added in release 1.5.0.
namespace apiserver::test {
namespace {

Result<std::string> reject(const Object&) {
  return Error(Errc::Expired);
}

// The object is a at revision 2, b at 3, and a again at 4.
TEST(Update, HasTheSameResultWithAnyCachedObject) {
  for (const Object& cached : {Object{"web", "a", 2}, {"web", "b", 3}, {"web", "a", 4}}) {
    Pods pods;
    for (const char* data : {"a", "b", "a"}) pods.put("web", data);
    const auto update = [&](const UpdateFunction& function) {
      return pods.storage.guaranteedUpdate("web", function, cached);
    };
    ASSERT_EQ(wordsOf(update(append(""))), "web=a@4")
        << "unchanged data gives the current object; cached: " << wordsOf(cached);
    ASSERT_EQ(update(reject).error(), Errc::Expired)
        << "the caller must receive the error of tryUpdate; cached: " << wordsOf(cached);
    ASSERT_EQ(pods.etcd.revision(), 4) << "neither update may write";
    pods.erase("web");
    for (const UpdateFunction& each : {append(""), append("!"), UpdateFunction(reject)}) {
      ASSERT_EQ(wordsOf(update(each)), "404 NotFound")
          << "the object is deleted, although it is still cached";
    }
  }
}

TEST(Update, ChecksTheResultOfTryUpdateInARetryToo) {
  Pods pods;
  pods.put("web", "a");
  pods.put("web", "b");
  const Object stale{"web", "a", 2};
  const auto setToB = [](const Object&) { return Result<std::string>("b"); };
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", setToB, stale)), "web=b@3")
      << "another client has already written b, so the retry must write nothing";
  EXPECT_EQ(wordsOf(pods.storage.update({"web", "c", 2}, stale)), "409 Conflict")
      << "the caller must receive the error that tryUpdate returns in the retry";
  EXPECT_EQ(pods.etcd.takeCalls(), "Txn Txn ")
      << "a failed transaction returns the current object, so neither update needs a "
         "read";
}

TEST(Update, HasNoLimitOnRetries) {
  Pods pods;
  int writes = 0;
  pods.etcd.beforeCall = [&, count = retryLimit()] {
    if (writes == 150) return count();
    pods.put("web", std::to_string(++writes));
  };
  const auto clear = [](const Object&) { return Result<std::string>(""); };
  EXPECT_EQ(wordsOf(pods.storage.guaranteedUpdate("web", clear)), "web=@152")
      << "the new data, which is empty, must be stored after 150 other writes";
}

// Runs an update of "a". One of `events` happens before each call to etcd: another client
// deletes the object or puts that data, or the response is lost.
void checkUpdate(const UpdateFunction& function, const std::optional<Object>& cached,
                 const std::vector<std::string>& events) {
  Pods pods;
  for (const char* data : {"b", "a"}) pods.put("web", data);
  Result<Object> current = Object{"web", "a", 3};
  std::int64_t revision = 3;  // counts only the other client's writes
  std::size_t calls = 0, lostCall = 0;
  pods.etcd.beforeCall = [&, count = retryLimit()] {
    count();
    const std::string event = ++calls <= events.size() ? events[calls - 1] : "nothing";
    if (event == "lost") {
      pods.etcd.nextError = base::Errc::DeadlineExceeded;
      if (lostCall == 0) lostCall = calls;
    } else if (event == "delete") {
      pods.erase("web");
      if (current) ++revision;
      current = Error(Errc::NotFound);
    } else if (event != "nothing") {
      pods.put("web", event);
      current = Object{"web", event, ++revision};
    }
    pods.putNode();
    ++revision;
  };
  const Result<Object> result = pods.storage.guaranteedUpdate("web", function, cached);
  ASSERT_EQ(pods.etcd.takeCalls().find("Txn Range"), std::string::npos)
      << "a retry needs no extra read";
  if (lostCall != 0) {
    ASSERT_TRUE(calls == lostCall && result.error() == base::Errc::DeadlineExceeded)
        << "etcd's error must be returned at once";
    return;
  }
  const Result<std::string> data = current ? function(*current) : current.error();
  if (data && *data != current->data) current = Object{"web", *data, ++revision};
  ASSERT_EQ(wordsOf(result), data ? wordsOf(current) : data.error().message())
      << "the result must be that of tryUpdate for the current object";
  ASSERT_EQ(pods.etcd.revision(), revision) << "only changed data is written, and once";
}

// INV-KUBERNETES-1
TEST(Update, FollowsTheRulesWhateverHappensBeforeEachCall) {
  const std::string kinds[] = {"nothing", "lost", "delete", "a", "b", "a!"};
  const std::pair<const char*, UpdateFunction> functions[] = {
      {"appends !", append("!")},
      {"returns b", [](const Object&) { return Result<std::string>("b"); }},
      {"rejects b", [](const Object& old) {
         return old.data == "b" ? reject(old) : append("!")(old);
       }}};
  for (const auto& [name, function] : functions) {
    for (const auto& cached :
         {std::optional<Object>(), {Object{"web", "b", 2}}, {Object{"web", "a", 3}}}) {
      for (unsigned i = 0; i < 6 * 6 * 2 && !HasFailure(); ++i) {
        const std::vector events{kinds[i % 6], kinds[i / 6 % 6], kinds[i / 36]};
        SCOPED_TRACE(base::text(
            "tryUpdate ", name, "; cached: ", cached ? wordsOf(*cached) : "nothing",
            "; events (see checkUpdate): ", testing::PrintToString(events)));
        checkUpdate(function, cached, events);
      }
    }
  }
}

}  // namespace
}  // namespace apiserver::test
