// Records who holds a lock and who watches whom while three clients take turns. This
// program serves the Lock service's inner calls itself, without Raft.
#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "etcdserver/rpc/inner_call.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserver/services/concurrency.hpp"
#include "etcdserverpb/concurrency.hpp"
#include "fs/memory_disk.hpp"
#include "recording.hpp"
#include "watch/watchable_store.hpp"

namespace {

namespace pb = etcdserverpb;
using figures::Json;

// As in the chapter: the leases of Ada, Bob and Cyd, and the create revisions of their
// keys.
constexpr std::array<std::int64_t, 3> kLeases{7, 3, 9};
constexpr std::array<std::int64_t, 3> kCreateRevisions{12, 15, 16};
constexpr std::size_t kAda = 0;
constexpr std::size_t kBob = 1;
constexpr int kLastStep = 4;

std::string keyOf(std::size_t client) {
  return base::text("printer/", kLeases.at(client));
}

// The Lock service needs a server only for the IDs in its response headers.
struct IdleServer {
  IdleServer() {
    const std::vector<std::string> urls = {"http://127.0.0.1:0"};  // never connected to
    server = *server::Server::start(disk,
                                    {.peer = {.id = 1, .clusterId = 1, .urls = urls},
                                     .members = {{.id = 1, .peerUrls = urls}},
                                     .limits = {.segmentSize = 65'536}},
                                    store);
  }

  fs::MemoryDisk disk;
  backend::Backend store;
  std::unique_ptr<server::Server> server;
};

class Printer {
 public:
  explicit Printer(server::Server& server)
      : service_({flags_, server, store_}, [this](grpc::CallPtr call) {
          calls_.push_back({caller_, std::move(call)});
        }) {
    for (const std::int64_t lease : kLeases) write(pb::LeaseGrantRequest{600, lease});
  }

  void lock(std::size_t client) {
    while (revision() + 1 < kCreateRevisions.at(client)) {
      write(pb::PutRequest{.key = "unrelated"});
    }
    caller_ = client;
    call(etcdserver::kLock, pb::marshal(pb::LockRequest{"printer", kLeases.at(client)}),
         [this, client] { isGranted_.at(client) = true; });
  }

  void unlock(std::size_t client) {
    call(etcdserver::kUnlock, pb::marshal(pb::UnlockRequest{keyOf(client)}), [] {});
  }

  void expireLease(std::size_t client) {
    write(pb::LeaseRevokeRequest{kLeases.at(client)});
    settle();
  }

  Json state() {
    std::vector<Json> queue;
    for (std::size_t client = 0; client < kLeases.size(); ++client) {
      const auto found = std::get<pb::RangeResponse>(
          store_.query(pb::RangeRequest{keyOf(client)}).response);
      if (found.kvs.empty()) continue;
      queue.push_back(Json::object({{"client", client},
                                    {"key", keyOf(client)},
                                    {"holds", isGranted_.at(client)},
                                    {"watched", keyWatchedBy(client)}}));
    }
    return Json::object({{"revision", revision()}, {"queue", queue}});
  }

 private:
  struct ClientCall {
    std::size_t client;  // for which the service makes the call
    grpc::CallPtr call;
    std::string watchedKey = {};
  };

  std::string keyWatchedBy(std::size_t client) const {
    for (const auto& [id, watcher] : watchers_) {
      if (watcher.client == client) return watcher.watchedKey;
    }
    return "";
  }

  std::int64_t revision() const {
    return store_.readKeys([](const mvcc::Store& kv) { return kv.currentRev(); });
  }

  void call(const char* method, std::string request, std::function<void()> onResponse) {
    service_.take(std::make_unique<etcdserver::InnerCall>(
        nullptr, method, std::move(request), [onResponse](std::string_view /*response*/) {
          onResponse();
          return false;
        }));
    settle();
  }

  pb::Response write(pb::Request request) {
    const pb::InternalRaftRequest entry{.header = {.id = ++index_},
                                        .request = std::move(request)};
    const auto applied = store_.applied.add(index_);
    store_.apply({.term = 1, .index = index_, .data = pb::marshal(entry)});
    apply::Outcome outcome = *applied.recv();
    RAFT_CHECK(!outcome.refusal, "the figure's requests are valid");
    store_.readKeys([this](const mvcc::Store& kv) { watchable_.notify(kv); });
    return std::move(outcome.response);
  }

  template <class Request, class Response>
  void serveWrite(grpc::Call& call) {
    const Request request = *pb::unmarshal<Request>(call.request().message);
    call.answer(pb::marshal(std::get<Response>(write(request))));
  }

  void serve(std::size_t client, grpc::CallPtr call) {
    if (call->request().method == etcdserver::kTxn) {
      return serveWrite<pb::TxnRequest, pb::TxnResponse>(*call);
    }
    if (call->request().method == etcdserver::kDeleteRange) {
      return serveWrite<pb::DeleteRangeRequest, pb::DeleteRangeResponse>(*call);
    }
    const auto request = *pb::unmarshal<pb::WatchRequest>(call->request().message);
    watchable_.open(++lastStream_);
    store_.readKeys(
        [&](const mvcc::Store& kv) { watchable_.ask(kv, lastStream_, request); });
    watchers_[lastStream_] = {client, std::move(call),
                              std::get<pb::WatchCreateRequest>(request.request).key};
  }

  // Serves the inner calls and delivers the events, until every waiter waits again.
  void settle() {
    do {
      for (ClientCall& each : std::exchange(calls_, {})) {
        serve(each.client, std::move(each.call));
      }
      for (const auto& [id, watcher] : watchers_) {
        caller_ = watcher.client;
        const auto take = [&](const mvcc::Store& kv) { return watchable_.take(kv, id); };
        for (const auto& response : store_.readKeys(take)) {
          watcher.call->send(pb::marshal(response));
        }
      }
      std::erase_if(watchers_,
                    [](const auto& each) { return each.second.call->isOver(); });
    } while (!calls_.empty());
  }

  const raftdaemon::Flags flags_;
  backend::Backend store_;
  raft::Index index_ = 0;
  watch::WatchableStore watchable_;
  watch::StreamId lastStream_ = 0;
  std::map<watch::StreamId, ClientCall> watchers_;
  std::vector<ClientCall> calls_;
  std::size_t caller_ = 0;  // the client whose request is running
  std::array<bool, kLeases.size()> isGranted_{};
  etcdserver::Concurrency service_;  // makes no calls once it is destroyed, so it is last
};

// In steps 0 to 2, the clients request the lock. Then Bob and Ada leave, in either order.
Json stateAt(server::Server& server, bool bobCrashes, int step) {
  Printer printer(server);
  for (int client = 0; client <= std::min(step, 2); ++client) {
    printer.lock(static_cast<std::size_t>(client));
  }
  if (step >= 3 && bobCrashes) printer.expireLease(kBob);
  if (step >= (bobCrashes ? 4 : 3)) printer.unlock(kAda);
  if (step >= 4 && !bobCrashes) printer.unlock(kBob);
  return printer.state();
}

}  // namespace

int main() {
  const IdleServer idle;
  figures::record({{"step", figures::fromTo(0, kLastStep), 2}, {"crash", {0, 1}, 1}},
                  Json::object({}), [&](const figures::Position& at) {
                    return stateAt(*idle.server, at[1] == 1, at[0]);
                  });
}
