#include "kv/store.hpp"

#include <gtest/gtest.h>

namespace kv {
namespace {

raftpb::Entry entryOf(const Request& request) {
  return {.data = request.encode()};
}

TEST(Request, SurvivesEncodingAndDecoding) {
  for (const Request& request :
       {Request{.id = 7, .changes = {{.key = "colour", .value = "blue"}}},
        Request{.id = 8, .changes = {{.key = "colour"}, {.key = "", .value = "red"}}},
        Request{.id = 9, .changes = {{.key = std::string("a\0b", 3), .value = ""}}}}) {
    EXPECT_EQ(Request::decode(request.encode()), request);
  }
  EXPECT_EQ(Request::decode("tea"), std::nullopt);
  const std::string whole =
      Request{.id = 7, .changes = {{.key = "colour", .value = "blue"}}}.encode();
  EXPECT_EQ(Request::decode(whole.substr(0, whole.size() - 1)), std::nullopt);
}

TEST(Store, HasTheLastValue) {
  Store store;
  store.apply(entryOf({.id = 1, .changes = {{"colour", "blue"}}}));
  store.apply(entryOf({.id = 2, .changes = {{"colour", "red"}}}));
  EXPECT_EQ(store.get("colour"), "red");
  store.apply(entryOf({.id = 3, .changes = {{"colour"}}}));
  EXPECT_EQ(store.get("colour"), std::nullopt);
}

TEST(Store, AppliesTheChangesOfARequestInOrder) {
  Store store;
  store.apply(entryOf(
      {.id = 1, .changes = {{"a", "1"}, {"b", "1"}, {"a", "2"}, {"b"}, {"c", ""}}}));
  EXPECT_EQ(store.get("a"), "2");
  EXPECT_EQ(store.get("b"), std::nullopt);
  EXPECT_EQ(store.get("c"), "");
}

// Clients read on threads of their own.
TEST(Store, IsReadWhileOthersWrite) {
  constexpr int kMany = 20'000;
  Store store;
  store.apply(entryOf({.id = 1, .changes = {{"m", "blue"}}}));
  csp::Atomic<bool> isOver = false;
  csp::Thread loop([&] {
    for (int i = 0; i < kMany; ++i) {
      const std::string key = std::to_string(i % 100);
      store.apply(entryOf({.changes = {{i % 2 == 0 ? key : "x" + key, "red"}}}));
      store.apply(entryOf({.changes = {{i % 3 == 0 ? key : "x" + key}}}));
    }
    isOver = true;
  });
  int lost = 0;
  while (!isOver) lost += store.get("m") == "blue" ? 0 : 1;
  loop.join();
  EXPECT_EQ(lost, 0);
}

TEST(Store, NotifiesTheWaiterOfAnAppliedRequest) {
  Store store;
  const auto applied = store.applied.add(7);
  store.apply(entryOf({.id = 7, .changes = {{"colour", "blue"}}}));
  EXPECT_EQ(applied.size(), 1U);
}

// Reads the store at the moment when a waiter is notified that its write was applied.
class ReadsAtOnce final : public csp::Observer {
 public:
  explicit ReadsAtOnce(const Store& store) : store_(store) { csp::observe(this); }
  ~ReadsAtOnce() override { csp::observe(nullptr); }
  void on(const csp::Event&) override { found = store_.get("colour"); }

  std::optional<std::string> found;

 private:
  const Store& store_;
};

TEST(Store, StoresAValueBeforeItNotifiesTheWaiter) {
  Store store;
  const auto applied = store.applied.add(7);
  const ReadsAtOnce reader(store);
  store.apply(entryOf({.id = 7, .changes = {{"colour", "blue"}}}));
  EXPECT_EQ(reader.found, "blue")
      << "a client must be able to read its write as soon as it is notified";
}

TEST(Store, IsRestoredFromASnapshot) {
  Store store;
  store.apply(entryOf({.id = 1, .changes = {{"colour", "blue"}}}));
  store.apply(entryOf({.id = 2, .changes = {{"", ""}}}));
  Store other;
  other.apply(entryOf({.id = 3, .changes = {{"old", "value"}}}));
  other.restore(store.save());
  EXPECT_EQ(other.get("colour"), "blue");
  EXPECT_EQ(other.get(""), "");
  EXPECT_EQ(other.get("old"), std::nullopt);
}

// The message size limit applies to each pair in a snapshot, not to the whole snapshot.
TEST(Store, RestoresASnapshotLargerThanTheMessageLimit) {
  const std::string value(8U << 20U, 'x');
  Store store;
  for (char key = 'a'; key < 'j'; ++key) {
    store.apply(entryOf({.changes = {{std::string(1, key), value}}}));
  }
  Store other;
  other.restore(store.save());
  EXPECT_EQ(other.get("i"), value);
}

// Restoring a truncated state would silently lose keys.
TEST(StoreDeathTest, AbortsOnATruncatedState) {
  Store store;
  store.apply(entryOf({.id = 1, .changes = {{"colour", "blue"}, {"drink", "tea"}}}));
  const std::string whole = store.save();
  constexpr std::size_t kFirstPair = 8 + 6 + 8 + 4;
  for (const std::size_t size : {kFirstPair - 1, kFirstPair + 1, whole.size() - 1}) {
    EXPECT_DEATH(Store().restore(whole.substr(0, size)), "broken invariant") << size;
  }
}

TEST(Store, EqualContentsHaveEqualHashes) {
  Store store;
  const auto empty = store.stateHash();
  store.apply(entryOf({.id = 1, .changes = {{"colour", "blue"}, {"drink", "tea"}}}));
  const auto both = store.stateHash();
  EXPECT_NE(both, empty);

  Store other;  // reaches the same contents by different changes
  other.apply(entryOf({.id = 1, .changes = {{"drink", "coffee"}}}));
  other.apply(entryOf({.id = 2, .changes = {{"colour", "blue"}, {"old", "value"}}}));
  EXPECT_NE(other.stateHash(), both);
  other.apply(entryOf({.id = 3, .changes = {{"drink", "tea"}, {"old"}, {"older"}}}));
  EXPECT_EQ(other.stateHash(), both);

  Store restored;
  restored.apply(entryOf({.id = 1, .changes = {{"old", "value"}}}));
  restored.restore(store.save());
  EXPECT_EQ(restored.stateHash(), both);
  restored.apply(entryOf({.id = 2, .changes = {{"colour"}, {"drink"}}}));
  EXPECT_EQ(restored.stateHash(), empty);
}

TEST(Store, DifferentContentsHaveDifferentHashes) {
  const auto hashOf = [](const std::string& key, const std::string& value) {
    Store store;
    store.apply(entryOf({.id = 1, .changes = {{key, value}}}));
    return store.stateHash();
  };
  const auto hash = hashOf("ab", "cdefghijk");
  EXPECT_NE(hash, hashOf("abc", "defghijk"));
  EXPECT_NE(hash, hashOf("ab", "cdefghijK"));
  EXPECT_NE(hash, hashOf("ab", std::string("cdefghijk") + '\0'));
  EXPECT_NE(hashOf("a", "b"), hashOf("b", "a"));
}

}  // namespace
}  // namespace kv
