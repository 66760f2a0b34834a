// A test fixture: the resource "pods" in an empty store, and helpers that describe
// results.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "apiserver/in_process_etcd.hpp"
#include "apiserver/storage.hpp"
#include "base/loop_limit_test.hpp"
#include "base/text.hpp"

namespace apiserver::test {

inline const std::string kPods = "/registry/pods/";

// Describes an object as "name=data@resourceVersion".
inline std::string wordsOf(const Object& object) {
  return base::text(object.name, "=", object.data, "@", object.resourceVersion);
}

// Describes a list as "at 4: a=1@2 b=1@3", followed by " ..." if it has more pages.
inline std::string wordsOf(const List& list) {
  std::string words = base::text("at ", list.resourceVersion, ":");
  for (const Object& each : list.items) words += " " + wordsOf(each);
  return list.next ? words + " ..." : words;
}

// Describes the value of a result, or gives the message of its error.
template <class T>
std::string wordsOf(const Result<T>& result) {
  return result ? wordsOf(*result) : result.error().message();
}

// Returns an update function that appends `suffix` to an object's data.
inline UpdateFunction append(const std::string& suffix) {
  return [suffix](const Object& old) -> Result<std::string> { return old.data + suffix; };
}

// Returns a function that aborts the test if an endless retry loop keeps calling it.
inline std::function<void()> retryLimit() {
  base::LoopLimit limit("a request must not be retried forever");
  return [limit]() mutable { ++limit; };
}

struct Pods {
  explicit Pods(watch::Sizes sizes = {}) : etcd(sizes) { etcd.beforeCall = retryLimit(); }

  // These four functions act as another client, whose calls are not recorded.
  void put(const std::string& name, const std::string& data) {
    etcd.execute(pb::PutRequest{.key = kPods + name, .value = data});
  }
  void erase(const std::string& name) {
    etcd.execute(pb::DeleteRangeRequest{.key = kPods + name});
  }
  void putNode() { etcd.execute(pb::PutRequest{.key = "/registry/minions/n"}); }
  void compact(std::int64_t revision) { etcd.execute(pb::CompactionRequest{revision}); }

  // Runs `action` once, just before the storage's `nth` call from now, counting from 1.
  void beforeCall(int nth, std::function<void()> action) {
    etcd.beforeCall = [nth, action = std::move(action), count = retryLimit()]() mutable {
      count();
      if (--nth == 0) action();
    };
  }

  InProcessEtcd etcd;
  Storage storage{etcd, kPods};
};

}  // namespace apiserver::test
