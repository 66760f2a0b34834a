// Records how far three watchers of one key have come after each put, while compaction
// keeps a fixed number of revisions. Their clients read at different rates.
#include <vector>

#include "recording.hpp"
#include "watch/watchable_store.hpp"

namespace {

namespace pb = etcdserverpb;
using figures::Json;

constexpr int kLastRevision = 17;
constexpr std::size_t kOutboxBytes = 150;  // an outbox is full after two events

// Every revision is a put of the watched key, so two revisions describe a client's
// events.
struct Client {
  watch::StreamId stream = 0;
  int readsEvery = 1;  // the client reads after every n-th revision ...
  int pausesFrom = 0;  // ... except for these revisions, inclusive
  int pausesTo = 0;
  std::int64_t received = 1;  // the revision of the last event that the client has read
  std::int64_t queued = 1;    // the same, including the events in its outbox
  bool isCanceled = false;

  bool readsAt(std::int64_t revision) const {
    return revision % readsEvery == 0 && (revision < pausesFrom || revision > pausesTo);
  }
};

const std::vector<Client> kClients = {{.stream = 1},
                                      {.stream = 2, .pausesFrom = 8, .pausesTo = 12},
                                      {.stream = 3, .readsEvery = 4}};

class Run {
 public:
  // A `kept` of 0 turns compaction off.
  Run(int lastRevision, int kept) {
    for (const Client& client : clients_) {
      watchable_.open(client.stream, {.room = kOutboxBytes});
      watchable_.ask(kv_, client.stream, {pb::WatchCreateRequest{"a"}});
      watchable_.take(kv_, client.stream);
    }
    while (kv_.currentRev() < lastRevision) {
      const std::int64_t revision = put();
      if (kept > 0 && revision - kept + 1 > 2) {
        const base::Error error = kv_.compact(revision - kept + 1);
        RAFT_CHECK(!error, "each compaction is later than the previous one");
      }
      for (Client& client : clients_) {
        if (client.readsAt(revision)) read(client);
      }
    }
  }

  Json state() const {
    std::vector<Json> watchers;
    for (const Client& client : clients_) {
      watchers.push_back(Json::object({{"received", client.received},
                                       {"queued", client.queued},
                                       {"status", statusOf(client)}}));
    }
    return Json::object({{"compactRev", kv_.compactRev()}, {"watchers", watchers}});
  }

 private:
  // notify() queues the event for every watcher that is still synced afterwards.
  std::int64_t put() {
    const std::int64_t revision = kv_.put("a", "");
    watchable_.notify(kv_);
    for (Client& client : clients_) {
      if (!client.isCanceled && !watchable_.isBehind(client.stream)) {
        client.queued = revision;
      }
    }
    return revision;
  }

  void read(Client& client) {
    for (const pb::WatchResponse& response : watchable_.take(kv_, client.stream)) {
      client.isCanceled |= response.canceled;
      for (const pb::Event& event : response.events) {
        RAFT_CHECK(event.kv.modRevision == client.received + 1, "events have no gaps");
        client.received = event.kv.modRevision;
      }
    }
    RAFT_CHECK(client.received >= client.queued, "a read empties the outbox");
    client.queued = client.received;
  }

  // "overtaken" is an unsynced watcher whose next revision can no longer be read.
  const char* statusOf(const Client& client) const {
    if (client.isCanceled) return "canceled";
    if (!watchable_.isBehind(client.stream)) return "synced";
    return kv_.range({"a"}, client.queued + 1) ? "unsynced" : "overtaken";
  }

  mvcc::Store kv_;
  watch::WatchableStore watchable_;
  std::vector<Client> clients_ = kClients;
};

}  // namespace

int main() {
  std::vector<Json> clients;
  for (const Client& client : kClients) {
    clients.push_back(Json::object({{"readsEvery", client.readsEvery},
                                    {"pausesFrom", client.pausesFrom},
                                    {"pausesTo", client.pausesTo}}));
  }
  figures::record({{"revision", figures::fromTo(2, kLastRevision), 12},
                   {"kept", {3, 4, 5, 6, 7, 8, 0}, 6}},
                  Json::object({{"lastRevision", kLastRevision}, {"clients", clients}}),
                  [](const figures::Position& at) { return Run(at[0], at[1]).state(); });
}
