// Interleaves writers, paged lists, compactors and a slow watch cache. Other operations
// run between any two calls of an operation, and every result is compared with a model
// that knows only the acknowledged writes.
#include "base/random.hpp"

#include <gtest/gtest.h>

#include <iterator>
#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "apiserver/compactor.hpp"
#include "apiserver/pods_test.hpp"
#include "apiserver/watch_cache.hpp"
#include "base/rounds_test.hpp"

namespace apiserver::test {
namespace {

// How often the runs reached the situations that they are meant to test.
struct Coverage {
  int retries = 0, completeLists = 0, expiredLists = 0, freshReads = 0, staleReads = 0;
};

class RandomRun {
 public:
  RandomRun(std::uint64_t seed, Coverage& coverage) : random_(seed), coverage_(coverage) {
    pods_.etcd.beforeCall = [this] {
      while (depth_ < 3 && random_.below(2) == 0) step();
    };
  }

  void step() {
    ++depth_;
    const std::string name(1, static_cast<char>('a' + random_.below(4)));
    const std::uint32_t choice = random_.below(16);
    if (choice < 3) record(pods_.storage.create(name, "0"));
    if (choice >= 3 && choice < 9) increment(name);
    if (choice == 9) erase(name);
    if (choice == 10) pods_.putNode();
    if (choice == 11 && depth_ == 1) readInPages();
    // A compaction can be overtaken by a later one, and then fails harmlessly.
    if (choice == 12) std::ignore = compactors_[random_.below(2)].tick();
    if (choice > 12 && depth_ == 1) readFromCache();
    --depth_;
  }

 private:
  using Objects = std::map<std::string, Object>;

  const Objects& modelAt(std::int64_t revision) const {
    return std::prev(model_.upper_bound(revision))->second;
  }

  std::string expectedAt(std::int64_t revision) const {
    List list{.resourceVersion = revision};
    for (const auto& [name, object] : modelAt(revision)) list.items.push_back(object);
    return wordsOf(list);
  }

  // A successful write must follow directly on the object's previous version.
  void record(const Result<Object>& written) {
    if (!written) return;
    Objects objects = modelAt(written->resourceVersion);
    const auto old = objects.find(written->name);
    EXPECT_EQ(std::stoi(written->data),
              old == objects.end() ? 0 : std::stoi(old->second.data) + 1);
    objects[written->name] = *written;
    model_[written->resourceVersion] = objects;
  }

  void increment(const std::string& name) {
    int calls = 0;
    const auto count = retryLimit();
    const auto addOne = [&](const Object& old) -> Result<std::string> {
      count();
      if (++calls > 1) ++coverage_.retries;
      return std::to_string(std::stoi(old.data) + 1);
    };
    record(pods_.storage.guaranteedUpdate(name, addOne, cache_.find(name)));
  }

  void erase(const std::string& name) {
    pods_.erase(name);
    Objects objects = modelAt(pods_.etcd.revision());
    objects.erase(name);
    model_[pods_.etcd.revision()] = objects;
  }

  void readInPages() {
    List all;
    for (std::optional next = ContinueToken(); next;) {
      const Result<List> page = pods_.storage.list(1, *next);
      if (!page) {
        EXPECT_EQ(page.error(), Errc::Expired);
        EXPECT_LT(all.resourceVersion, pods_.etcd.state().kv.compactRev());
        ++coverage_.expiredLists;
        return;
      }
      if (all.resourceVersion == 0) all.resourceVersion = page->resourceVersion;
      all.items.insert(all.items.end(), page->items.begin(), page->items.end());
      next = page->next;
    }
    EXPECT_EQ(wordsOf(all), expectedAt(all.resourceVersion))
        << "all pages of a list must be read at the same revision";
    ++coverage_.completeLists;
  }

  void readFromCache() {
    const std::int64_t began = pods_.etcd.revision();
    const std::int64_t required = *pods_.storage.currentRevision();
    for (int polls = 0; !cache_.list(required); ++polls) {
      ASSERT_LT(polls, 200) << "the cache never becomes fresh";
      if (cache_.poll()) continue;  // the cache's own list has expired
      EXPECT_EQ(wordsOf(cache_.list(0)), expectedAt(cache_.revision()));
      if (cache_.revision() < required) ++coverage_.staleReads;
    }
    EXPECT_GE(cache_.list(required)->resourceVersion, began);
    ++coverage_.freshReads;
  }

  base::Random random_;
  Coverage& coverage_;
  Pods pods_{{.room = 200}};
  WatchCache cache_{pods_.storage, 2};
  Compactor compactors_[2] = {Compactor(pods_.etcd), Compactor(pods_.etcd)};
  std::map<std::int64_t, Objects> model_ = {{1, {}}};  // by revision
  int depth_ = 0;
};

// INV-KUBERNETES-1
// INV-KUBERNETES-2
// INV-KUBERNETES-3
TEST(RandomOperations, AgreeWithAModelOfTheAcknowledgedWrites) {
  Coverage coverage;
  const std::uint64_t seeds = 10 + base::rounds(std::uint64_t{30});
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    RandomRun run(seed, coverage);
    for (int i = 0; i < 300 && !HasFailure(); ++i) run.step();
    ASSERT_FALSE(HasFailure()) << "seed " << seed;
  }
  EXPECT_GT(coverage.retries, 0);
  EXPECT_GT(coverage.completeLists, 0);
  EXPECT_GT(coverage.expiredLists, 0);
  EXPECT_GT(coverage.freshReads, 0);
  EXPECT_GT(coverage.staleReads, 0);
}

}  // namespace
}  // namespace apiserver::test
