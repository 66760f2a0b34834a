// Implements each call of the Lock and Election services as a series of inner calls.
// Tested by etcdserver/services/concurrency_test.cpp.
#include "etcdserver/services/concurrency.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "apply/cost.hpp"
#include "apply/range.hpp"
#include "base/check.hpp"
#include "csp/thread_safety.hpp"
#if STAGE >= AUTH
#include "etcdserver/access/access.hpp"
#endif
#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/cluster.hpp"
#include "etcdserverpb/concurrency.hpp"

namespace etcdserver {

struct Concurrency::Member {
  // Makes an inner call for `client`, which receives any error. `next` receives each
  // response and returns whether it wants another. For `isSlow`, see InnerCall.
  template <class Response, class Request, class Next>
  void ask(const std::shared_ptr<grpc::Call>& client, const char* method,
           const Request& request, Next next, std::function<bool()> isSlow = {}) {
    const auto decode = [client, next](std::string_view bytes) {
      const Result<Response> response = pb::unmarshal<Response>(bytes);
      if (response) return next(*response);
      if (client) client->end(statusOf(response.error()));
      return false;
    };
    dispatch(std::make_unique<InnerCall>(client, method, pb::marshal(request), decode,
                                         std::move(isSlow)));
  }

  // `handle` runs without the lock, because a rejected call can start another at once.
  void dispatch(grpc::CallPtr call) {
    csp::MutexLock locked(lock);
    if (isClosed) return;
    ++dispatching;
    locked.unlock();
    handle(std::move(call));
    locked.lock();
    if (--dispatching == 0) idle.notify_all();
  }

  void close() {
    csp::MutexLock locked(lock);
    isClosed = true;
    while (dispatching > 0) locked.wait(idle);
  }

  Result<pb::RangeResponse> read(const pb::RangeRequest& r) const {
    apply::Outcome outcome = service.backend.query(r);
    if (outcome.refusal) return outcome.refusal;
    return std::get<pb::RangeResponse>(std::move(outcome.response));
  }

  const Service service;
  const grpc::Handle handle;
  csp::AnnotatedMutex lock = {};
  csp::Condition idle = {};
  int dispatching RAFT_GUARDED_BY(lock) = 0;  // calls of `handle` in progress
  bool isClosed RAFT_GUARDED_BY(lock) = false;
};

namespace {

using MemberPtr = std::shared_ptr<Concurrency::Member>;
using Client = std::shared_ptr<grpc::Call>;

// The lease of a client that names none. It is never renewed.
constexpr pb::LeaseGrantRequest kDefaultLease{.ttl = 60};

// Reads the oldest key of a queue, as it was at `revision` (0 means now).
pb::RangeRequest firstInQueue(const std::string& name, std::int64_t revision = 0) {
  return {.key = name + '/',
          .rangeEnd = name + '0',
          .limit = 1,
          .revision = revision,
          .sortOrder = pb::SortOrder::Ascend,
          .sortTarget = pb::SortTarget::Create};
}

// Reads the newest key of the queue that is older than `key`.
pb::RangeRequest predecessorOf(const pb::LeaderKey& key) {
  pb::RangeRequest request = firstInQueue(key.name);
  request.sortOrder = pb::SortOrder::Descend;
  request.maxCreateRevision = key.rev - 1;
  return request;
}

#if STAGE >= AUTH
// Member::read() bypasses the permissions, so a client must be allowed to read the queue.
bool endIfForbidden(const MemberPtr& member, const Client& client,
                    const std::string& name) {
  const Error error =
      checkRead(member->service, client->request().credentials, firstInQueue(name))
          .error();
  if (error) client->end(statusOf(error));
  return static_cast<bool>(error);
}

#endif
// Each response of a watcher leads to a scan of the whole queue. The returned function
// tells Watches whether that scan needs a worker.
std::function<bool()> isLongQueue(const MemberPtr& member, const std::string& name) {
  return [member, scan = pb::Request(firstInQueue(name))] {
    return !member->service.backend.readKeys(
        [&](const mvcc::Store& kv) { return apply::isSmall(kv, scan); });
  };
}

// A watcher that was cancelled by a compaction can be replaced. Any other cancellation,
// such as at the limit on watchers, would only repeat, so it ends the client's call.
bool endIfRejected(const Client& client, const pb::WatchResponse& response) {
  if (!response.canceled || response.compactRevision != 0) return false;
  client->end({grpc::Code::Unavailable, std::string(response.cancelReason)});
  return true;
}

// A client's position in a queue. If the client gives up, its key is deleted so that its
// successors need not wait for its lease to expire. The client may already have retried
// at any member, so the key belongs to the call that put it last.
struct Waiter {
  ~Waiter() {
    if (isHeld || putAt == 0) return;
    const pb::Compare isOurs{
        .target = pb::CompareTarget::Mod, .key = key.key, .modRevision = putAt};
    const pb::TxnRequest leave{{isOurs}, {{pb::DeleteRangeRequest{key.key}}}, {}};
    const auto ignore = [keepsBusy = member](auto) { return false; };
    member->ask<pb::TxnResponse>(nullptr, kTxn, leave, ignore);
  }

  const MemberPtr member;
  const Client client;
  pb::LeaderKey key;
  std::int64_t putAt = 0;  // the revision at which this call put the key
  bool isHeld = false;     // this call or an earlier call may have reported success
};

void campaign(const MemberPtr& member, const Client& client,
              const pb::CampaignRequest& r);

// Returns whether the call that put `key` at `revision` may have seen a predecessor, and
// may therefore still delete the key. If that revision is compacted, the result is true.
bool mayHaveWaited(const MemberPtr& member, const pb::LeaderKey& key,
                   std::int64_t revision) {
  pb::RangeRequest request = predecessorOf(key);
  request.revision = revision;
  const Result<pb::RangeResponse> before = member->read(request);
  return !before || !before->kvs.empty();
}

// A local read is enough, because this member has applied the waiter's key and therefore
// all older keys.
void waitInLine(const std::shared_ptr<Waiter>& waiter) {
  auto& [member, client, key, putAt, isHeld] = *waiter;
#if STAGE >= AUTH
  if (endIfForbidden(member, client, key.name)) return;
#endif
  const Result<pb::RangeResponse> before = member->read(predecessorOf(key));
  if (!before) return client->end(statusOf(before.error()));
  if (!before->kvs.empty()) {
    isHeld = false;
    const pb::WatchCreateRequest deletion{.key = before->kvs.front().key,
                                          .startRevision = before->header.revision + 1,
                                          .filters = {pb::FilterType::NoPut}};
    const auto next = [waiter](const pb::WatchResponse& response) {
      if (response.events.empty() && !response.canceled) return true;
      if (!endIfRejected(waiter->client, response)) waitInLine(waiter);
      return false;
    };
    return member->ask<pb::WatchResponse>(client, kWatch, pb::WatchRequest{deletion},
                                          next, isLongQueue(member, key.name));
  }
  const Result<pb::RangeResponse> ours = member->read({.key = key.key});
  if (!ours) return client->end(statusOf(ours.error()));
  if (ours->kvs.empty() || ours->kvs.front().createRevision != key.rev) {
    return client->end({grpc::Code::Unknown, "mutex: session is expired"});
  }
  if (!isHeld && client->isOver()) return;
  const std::int64_t lastPutAt = ours->kvs.front().modRevision;
  if (lastPutAt != putAt && mayHaveWaited(member, key, lastPutAt)) {
    return campaign(member, client, {key.name, key.lease, ours->kvs.front().value});
  }
  isHeld = true;
  if (client->request().method == kLock) {
    return member->service.answer(*client, pb::LockResponse{ours->header, key.key});
  }
  member->service.answer(*client, pb::CampaignResponse{ours->header, key});
}

// Returns the key of a client: the lease ID in hexadecimal, with a sign if it is
// negative.
std::string keyInQueue(const std::string& name, std::int64_t lease) {
  const auto bits = static_cast<std::uint64_t>(lease);
  return lease < 0 ? name + "/-" + raft::hex(0 - bits) : name + '/' + raft::hex(bits);
}

// A client that retries with the same lease keeps its position. A client without a lease
// gets a lease of 60 seconds, which is never renewed.
void campaign(const MemberPtr& member, const Client& client,
              const pb::CampaignRequest& r) {
  if (r.lease == 0) {
    return member->ask<pb::LeaseGrantResponse>(
        client, kLeaseGrant, kDefaultLease, [=](const pb::LeaseGrantResponse& granted) {
          campaign(member, client, {r.name, granted.id, r.value});
          return false;
        });
  }
  const std::string key = keyInQueue(r.name, r.lease);
  const std::shared_ptr<Waiter> waiter(
      new Waiter{member, client, {r.name, key, 0, r.lease}});
  const pb::RequestOp put{pb::PutRequest{key, r.value, r.lease}};
  const pb::RequestOp get{pb::RangeRequest{key}};
  const pb::TxnRequest txn{{}, {put, get}, {}};
  member->ask<pb::TxnResponse>(client, kTxn, txn, [waiter](const pb::TxnResponse& done) {
    RAFT_CHECK(done.responses.size() == 2, "a transaction answers each operation");
    const auto& ours = std::get<pb::RangeResponse>(done.responses.back().response);
    RAFT_CHECK(ours.kvs.size() == 1, "a transaction reads the key that it has put");
    waiter->key.rev = ours.kvs.front().createRevision;
    waiter->putAt = ours.kvs.front().modRevision;
    waiter->isHeld = waiter->putAt != waiter->key.rev;
    waitInLine(waiter);
    return false;
  });
}

// A lock is an election in which the winner publishes no value.
void acquireLock(const MemberPtr& member, const Client& client,
                 const pb::LockRequest& r) {
  campaign(member, client, {.name = r.name, .lease = r.lease});
}

void answerLeader(const MemberPtr& member, const Client& client,
                  const pb::LeaderRequest& r) {
  const auto next = [=](const pb::RangeResponse& first) {
    if (first.kvs.empty()) {
      client->end({grpc::Code::Unknown, "election: no leader"});
    } else {
      member->service.answer(*client, pb::LeaderResponse{first.header, first.kvs[0]});
    }
    return false;
  };
  member->ask<pb::RangeResponse>(client, kRange, firstInQueue(r.name), next);
}

// The state of one Observe call.
struct Observer {
  MemberPtr member;
  Client client;
  std::string name;
  std::int64_t revision = 0;   // the queue has been examined up to this revision
  pb::KeyValue reported = {};  // the last leader that the client was sent
};

// Sends the leader as of `revision`, so that the client sees every proclamation. If that
// revision is compacted, it skips to the current leader. Returns false after an error.
bool reportLeader(Observer& observer, std::int64_t revision) {
  auto& [member, client, name, examined, reported] = observer;
  if (revision <= examined) return true;
  Result<pb::RangeResponse> first = member->read(firstInQueue(name, revision));
  if (first.error() == mvcc::Errc::Compacted) {
    first = member->read(firstInQueue(name));
    if (first) revision = first->header.revision;
  }
  if (!first) {
    client->end(statusOf(first.error()));
    return false;
  }
  examined = revision;
#if STAGE >= AUTH
  // As in etcd, the permission is checked again when the leader changes.
  const bool isSameLeader = !first->kvs.empty() && first->kvs[0].key == reported.key &&
                            first->kvs[0].createRevision == reported.createRevision;
  if (!isSameLeader && endIfForbidden(member, client, name)) return false;
#endif
  if (first->kvs.empty()) return true;
  const pb::KeyValue& leader = first->kvs.front();
  if (leader.key == reported.key && leader.modRevision == reported.modRevision)
    return true;
  reported = leader;
  client->push(pb::marshal(pb::LeaderResponse{member->service.header(revision), leader}));
  return true;
}

// If a compaction cancels the watcher, a new watcher starts at the current revision.
void watchQueue(const std::shared_ptr<Observer>& observer) {
  const auto next = [observer](const pb::WatchResponse& response) {
    if (response.canceled) {
      if (!endIfRejected(observer->client, response)) watchQueue(observer);
      return false;
    }
    if (response.created) return reportLeader(*observer, response.header.revision);
    for (const pb::Event& event : response.events) {
      if (observer->client->isOver()) return false;
      if (!reportLeader(*observer, event.kv.modRevision)) return false;
    }
    return true;
  };
  const pb::WatchCreateRequest queue{observer->name + '/', observer->name + '0'};
  observer->member->ask<pb::WatchResponse>(observer->client, kWatch,
                                           pb::WatchRequest{queue}, next,
                                           isLongQueue(observer->member, observer->name));
}

void observe(const MemberPtr& member, const Client& client, const pb::LeaderRequest& r) {
#if STAGE >= AUTH
  if (endIfForbidden(member, client, r.name)) return;
#endif
  watchQueue(std::make_shared<Observer>(Observer{member, client, r.name}));
}

// A ResignRequest has the same first field as a ProclaimRequest, and no other field.
void proclaimOrResign(const MemberPtr& member, const Client& client,
                      const pb::ProclaimRequest& r) {
  if (!r.leader) {
    return client->end({grpc::Code::Unknown, R"("leader" field must be provided)"});
  }
  const bool stays = client->request().method == kProclaim;
  if (stays && r.leader->lease == 0) {
    return member->ask<pb::LeaseGrantResponse>(
        client, kLeaseGrant, kDefaultLease, [=](const pb::LeaseGrantResponse& granted) {
          pb::ProclaimRequest withLease = r;
          withLease.leader->lease = granted.id;
          proclaimOrResign(member, client, withLease);
          return false;
        });
  }
  const pb::Compare exists{.target = pb::CompareTarget::Create,
                           .key = r.leader->key,
                           .createRevision = r.leader->rev};
  const pb::RequestOp put{pb::PutRequest{r.leader->key, r.value, r.leader->lease}};
  const pb::RequestOp leave{pb::DeleteRangeRequest{r.leader->key}};
  const pb::TxnRequest txn{{exists}, {stays ? put : leave}, {}};
  member->ask<pb::TxnResponse>(client, kTxn, txn, [=](const pb::TxnResponse& done) {
    if (stays && !done.succeeded) {
      client->end({grpc::Code::Unknown, "election: not leader"});
    } else {
      member->service.answer(*client, pb::EmptyResponse{done.header});
    }
    return false;
  });
}

void unlock(const MemberPtr& member, const Client& client, const pb::UnlockRequest& r) {
  const auto next = [=](const pb::DeleteRangeResponse& done) {
    member->service.answer(*client, pb::EmptyResponse{done.header});
    return false;
  };
  member->ask<pb::DeleteRangeResponse>(client, kDeleteRange,
                                       pb::DeleteRangeRequest{r.key}, next);
}

template <class Request>
void decodeAndServe(const MemberPtr& member, const Client& client,
                    void (*serve)(const MemberPtr&, const Client&, const Request&)) {
  const Result<Request> request = pb::unmarshal<Request>(client->request().message);
  if (!request) return client->end(statusOf(request.error()));
  serve(member, client, *request);
}

}  // namespace

Concurrency::Concurrency(Service service, grpc::Handle handle)
    : member_(new Member{service, std::move(handle)}) {}

Concurrency::~Concurrency() {
  member_->close();
}

void Concurrency::take(grpc::CallPtr call) {
  const Client client = std::move(call);
  const std::string method = client->request().method;
  if (method == kLock) return decodeAndServe(member_, client, acquireLock);
  if (method == kUnlock) return decodeAndServe(member_, client, unlock);
  if (method == kCampaign) return decodeAndServe(member_, client, campaign);
  if (method == kLeader) return decodeAndServe(member_, client, answerLeader);
  if (method == kObserve) return decodeAndServe(member_, client, observe);
  RAFT_CHECK(method == kProclaim || method == kResign, "not a Lock or Election method");
  decodeAndServe(member_, client, proclaimOrResign);
}

}  // namespace etcdserver
