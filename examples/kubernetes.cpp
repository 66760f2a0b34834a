// The example of the chapter kubernetes: the API servers A and B change, list and cache
// the Pod "web", which was last written at revision 41.
#include <gtest/gtest.h>

#include "apiserver/in_process_etcd.hpp"
#include "apiserver/naive.hpp"
#include "apiserver/storage.hpp"
#include "apiserver/watch_cache.hpp"
#include "story.hpp"

namespace story {
namespace {

using namespace apiserver;

const std::string kPods = "/registry/pods/";

std::string wordsOf(const Object& pod) {
  return text(pod.data, " (revision ", pod.resourceVersion, ")");
}

std::string namesOf(const List& list) {
  std::string names;
  for (const Object& pod : list.items) names += (names.empty() ? "" : " ") + pod.name;
  return text("[", names, "] at revision ", list.resourceVersion);
}

class Example : public testing::Test {
 protected:
  void put(const std::string& name, const std::string& data = "pod") {
    etcd_.execute(pb::PutRequest{.key = kPods + name, .value = data});
  }

  void writeOtherResourcesUpTo(std::int64_t revision) {
    while (etcd_.revision() < revision) {
      etcd_.execute(pb::PutRequest{.key = "/registry/minions/n"});
    }
  }

  // Leaves the Pods db and web at revisions 40 and 41, and B's cache at revision 41.
  void start() {
    writeOtherResourcesUpTo(39);
    put("db");
    put("web");
    EXPECT_FALSE(cache_.poll());
    EXPECT_FALSE(cache_.poll());
    writeOtherResourcesUpTo(43);
  }

  // A binds the Pod just before the `nth` request from now on.
  void bindBeforeRequest(int nth) {
    etcd_.beforeCall = [this, nth]() mutable {
      if (--nth != 0) return;
      put("web", "pod+node");
      say("A writes pod+node (revision ", etcd_.revision(), ")");
    };
  }

  void update(const std::function<std::string(std::string)>& change) {
    const auto tryUpdate = [&](const Object& old) -> Result<std::string> {
      say("B's tryUpdate: ", wordsOf(old), " -> ", change(old.data));
      return change(old.data);
    };
    const auto result = pods_.guaranteedUpdate("web", tryUpdate, cache_.find("web"));
    say("B reports ", result ? "success" : result.error().message());
  }

  std::string sayStored() {
    const Object web = *pods_.get("web");
    say("etcd holds ", wordsOf(web));
    return web.data;
  }

  InProcessEtcd etcd_;
  Storage pods_{etcd_, kPods};
  WatchCache cache_{pods_};
};

TEST_F(Example, LostUpdate) {  // shows harm
  start();
  say("B reads ", wordsOf(*pods_.get("web")));
  bindBeforeRequest(2);
  EXPECT_FALSE(naiveAppend(etcd_, kPods + "web", "+label"));
  say("B reports success");
  EXPECT_EQ(sayStored(), "pod+label");
  EXPECT_EQ(etcd_.revision(), 45);
}

TEST_F(Example, AddLabel) {
  start();
  bindBeforeRequest(1);
  update([](const std::string& data) { return data + "+label"; });
  EXPECT_EQ(sayStored(), "pod+node+label") << "both changes must survive";
}

TEST_F(Example, RemoveLabel) {
  start();
  put("web", "pod+node");
  EXPECT_FALSE(cache_.poll());
  put("web", "pod+node+label");
  update([](const std::string& data) { return data.substr(0, data.find("+label")); });
  EXPECT_EQ(sayStored(), "pod+node") << "a successful update must take effect";
}

TEST_F(Example, TwoPages) {
  for (const char* name : {"a", "b", "c", "d"}) put(name);
  writeOtherResourcesUpTo(10);
  const List first = *pods_.list(2);
  say("page 1: ", namesOf(first));
  etcd_.execute(pb::DeleteRangeRequest{.key = kPods + "b"});
  say("b is deleted at revision ", etcd_.revision());
  writeOtherResourcesUpTo(12);
  say("a Node is written at revision ", etcd_.revision());
  const List second = *pods_.list(2, *first.next);
  say("page 2: ", namesOf(second));
  const auto stream = pods_.watchAfter(second.resourceVersion);
  bool isDeleted = false;
  for (int round = 0; round < 3; ++round) {
    for (const auto& response : stream->receive()) isDeleted |= !response.events.empty();
  }
  say("watch after revision ", second.resourceVersion, ": ",
      isDeleted ? "b was deleted" : "no events");
  EXPECT_TRUE(isDeleted) << "the client must learn that b is gone";
}

TEST_F(Example, FillTheCache) {
  writeOtherResourcesUpTo(39);
  put("db");
  int pages = 0;
  etcd_.beforeCall = [&] { ++pages; };
  EXPECT_FALSE(cache_.poll());
  say("after the list:  ", namesOf(*cache_.list(0)));
  put("web");
  say("A creates web at revision ", etcd_.revision());
  for (int round = 0; round < 2; ++round) EXPECT_FALSE(cache_.poll());
  say("after the event: ", namesOf(*cache_.list(0)));
  EXPECT_EQ(pages, 1) << "the cache must list only once";
  etcd_.beforeCall = {};
  EXPECT_EQ(cache_.revision(), 41);
  EXPECT_EQ(cache_.list(0)->items, pods_.list()->items)
      << "the cache must equal the store";
}

TEST_F(Example, QuietPods) {
  start();
  const std::int64_t required = *pods_.currentRevision();
  say("etcd is at revision ", required, ", and the cache at ", cache_.revision());
  for (int round = 0; round < 2; ++round) {
    EXPECT_FALSE(cache_.poll());
    const Result<List> all = cache_.list(required);
    EXPECT_TRUE(all || all.error() == Errc::NotFresh);
    say(round == 0 ? "first try:  " : "after poll: ", all ? namesOf(*all) : "NotFresh");
  }
  EXPECT_EQ(cache_.revision(), 43) << "the cache must reach the required revision";
}

TEST_F(Example, Reconnection) {
  start();
  say("B's cache: ", namesOf(*cache_.list(0)));
  // The requests change a copy of the store, so that they never reach B's watcher.
  apply::State later = etcd_.state();
  apply::applyRequest(later, pb::DeleteRangeRequest{.key = kPods + "db"});
  apply::applyRequest(later, pb::PutRequest{.key = kPods + "web", .value = "pod+node"});
  apply::applyRequest(later, pb::CompactionRequest{45});
  say("B reconnects after the compaction at revision 45");
  etcd_.restore(later);
  for (int round = 0; round < 4; ++round) EXPECT_FALSE(cache_.poll());
  const List cached = *cache_.list(*pods_.currentRevision());
  say("B's cache: ", namesOf(cached));
  say("etcd:      ", namesOf(*pods_.list()));
  EXPECT_EQ(cached.items, pods_.list()->items) << "a fresh cache must equal the store";
}

}  // namespace
}  // namespace story
