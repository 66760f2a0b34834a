// The copy-on-write index behaves like a std::map, and so does each of its copies.
#include "mvcc/tree_index.hpp"

#include <gtest/gtest.h>

#include <map>
#include <vector>

#include "base/random.hpp"

namespace mvcc {
namespace {

constexpr std::int64_t kLatest = INT64_MAX;

// An index, and the revision of each key's last change according to a std::map.
struct ModelledIndex {
  void put(const std::string& key, std::int64_t revision) {
    index[key].add({.revision = {.main = revision}});
    model[key] = revision;
  }

  void expectSameKeys() const {
    auto expected = model.begin();
    for (const auto& [key, changes] : index) {
      ASSERT_NE(expected, model.end());
      ASSERT_EQ(key, expected->first);
      ASSERT_EQ(changes.get(kLatest)->revision.main, expected++->second);
    }
    ASSERT_EQ(expected, model.end());
  }

  void expectSameSearch(const std::string& key) const {
    const auto expected = model.lower_bound(key);
    const auto found = index.lower_bound(key);
    ASSERT_EQ(found == index.end() ? "none" : found->first,
              expected == model.end() ? "none" : expected->first);
    ASSERT_EQ(index.find(key) != index.end(), model.contains(key));
  }

  TreeIndex index;
  std::map<std::string, std::int64_t> model;
};

TEST(TreeIndex, ACopySharesTheEntriesThatAWriteDoesNotTouch) {
  ModelledIndex original;
  for (int i = 1000; i < 2000; ++i) original.put(std::to_string(i), i);
  const TreeIndex copy = original.index;
  original.put("1000", 5000);
  EXPECT_EQ(copy.find("1000")->second.get(kLatest)->revision.main, 1000);
  EXPECT_NE(&*copy.find("1000"), &*original.index.find("1000"));
  EXPECT_EQ(&*copy.find("1999"), &*original.index.find("1999"));
}

TEST(TreeIndex, AWriteCopiesNothingAfterTheCopyIsGone) {
  ModelledIndex original;
  original.put("a", 2);
  const TreeIndex::Entry* entry = &*original.index.find("a");
  EXPECT_EQ(TreeIndex(original.index).begin()->first, "a");
  original.put("a", 3);
  EXPECT_EQ(&*original.index.find("a"), entry);
}

// 6,000 keys need three levels. The tree is emptied twice, in random order.
TEST(TreeIndex, MatchesAMapWhileItGrowsAndShrinksAndSoDoItsCopies) {
  base::Random random(1);
  const auto anyKey = [&] { return std::to_string(random.below(20'000)); };
  ModelledIndex live;
  std::vector<ModelledIndex> copies;
  std::int64_t step = 0;
  for (int round = 0; round < 2; ++round) {
    while (live.model.size() < 6000) {
      live.put(anyKey(), ++step);
      if (step % 2500 == 0) copies.push_back(live);
    }
    while (!live.model.empty()) {
      auto victim = live.model.lower_bound(anyKey());
      if (victim == live.model.end()) victim = live.model.begin();
      live.index.erase(victim->first);
      live.model.erase(victim);
      if (++step % 2500 == 0) copies.push_back(live);
      if (step % 7 == 0) live.put(anyKey(), step);
      ASSERT_NO_FATAL_FAILURE(live.expectSameSearch(anyKey()));
    }
    ASSERT_EQ(live.index.begin(), live.index.end());
  }
  for (const ModelledIndex& copy : copies) ASSERT_NO_FATAL_FAILURE(copy.expectSameKeys());
}

// The keys have long common prefixes, are prefixes of each other, and contain the bytes
// that KeyHeads could confuse with its padding or take for negative numbers.
TEST(TreeIndex, MatchesAMapForKeysThatTheirHeadsDoNotDistinguish) {
  const std::vector<std::string> pieces = {
      std::string(1, '\0'), std::string(4, '\0'), "a", "b", "\x80", "\xff", "/registry/"};
  for (std::uint64_t seed = 1; seed <= 4; ++seed) {
    SCOPED_TRACE(seed);
    base::Random random(seed);
    const auto anyKey = [&] {
      std::string key;
      for (auto left = random.below(9); left > 0; --left) key += pieces[random.below(7)];
      return key;
    };
    ModelledIndex live;
    for (std::int64_t step = 1; step <= 12'000; ++step) {
      const bool isGrowing = step <= 6000 || step > 11'000;
      const std::string key = anyKey();
      const auto victim = live.model.lower_bound(key);
      if (isGrowing || victim == live.model.end()) {
        live.put(key, step);
      } else {
        live.index.erase(victim->first);
        live.model.erase(victim);
      }
      ASSERT_NO_FATAL_FAILURE(live.expectSameSearch(key));
      ASSERT_NO_FATAL_FAILURE(live.expectSameSearch(anyKey()));
    }
    ASSERT_NO_FATAL_FAILURE(live.expectSameKeys());
  }
}

}  // namespace
}  // namespace mvcc
