// Five stores that break a lock: add your code and your tests at the end of this file.
#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <variant>

#include "apply/apply.hpp"
#include "etcdserverpb/kv.hpp"
#include "etcdserverpb/txn.hpp"

namespace {

namespace pb = etcdserverpb;

// The keys and leases of one member. A client's ID is also the ID of its lease.
class Store {
 public:
  // Puts the key printer/ID, and returns its record. A second call is a retry.
  pb::KeyValue join(std::int64_t id) {
    if (!state_.leases.contains(id)) run(pb::LeaseGrantRequest{.ttl = 60, .id = id});
    const std::string key = "printer/" + std::to_string(id);
    run(pb::PutRequest{.key = key, .lease = id});
    return read({.key = key}).kvs.at(0);
  }

  // Ends the client's lease, which deletes the client's key.
  void expire(std::int64_t id) { run(pb::LeaseRevokeRequest{.id = id}); }

  pb::RangeResponse read(const pb::RangeRequest& request) {
    return std::get<pb::RangeResponse>(run(request));
  }

  // Returns whether all comparisons of the transaction were true.
  bool commit(const pb::TxnRequest& transaction) {
    return std::get<pb::TxnResponse>(run(transaction)).succeeded;
  }

 private:
  pb::Response run(const pb::Request& request) {
    const apply::Outcome outcome = apply::applyRequest(state_, request);
    EXPECT_FALSE(outcome.refusal) << "request rejected: " << outcome.refusal.message();
    return outcome.response;
  }

  apply::State state_;
};

// Returns the name of the oldest key in the queue, or "" if the queue is empty.
std::string holder(Store& store) {
  const auto found = store.read({.key = "printer/",
                                 .rangeEnd = "printer0",  // '0' follows '/'
                                 .limit = 1,
                                 .sortOrder = pb::SortOrder::Ascend,
                                 .sortTarget = pb::SortTarget::Create});
  return found.kvs.empty() ? "" : found.kvs.front().key;
}
