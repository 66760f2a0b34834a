// Keeps the idle clients, and the requests that outlast their callers' patience. Tested
// by rafthttp/connection_reuse_test.cpp.
#include "rafthttp/client_pool.hpp"

#include <poll.h>

#include <algorithm>
#include <list>
#include <set>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"

namespace rafthttp {
namespace {

using Moment = csp::Clock::time_point;

// A new connection uses the current certificates. The limit is below a server's, so that
// a server does not close an idle connection just as a request is sent on it.
constexpr std::chrono::seconds kMaxReuseAge = kMaxConnectionAge / 2;
constexpr std::ptrdiff_t kMaxIdleClientsPerUrl = 24;
constexpr std::chrono::seconds kPauseAfterTimeout{1};

// An idle connection becomes readable only when the peer closes it. The library's own
// test mistakes the last message of TLS for a sign of life.
bool isOpenAndQuiet(const httplib::Client& client) {
  if (client.is_socket_open() == 0) return false;
  pollfd wanted{.fd = client.socket(), .events = POLLIN, .revents = 0};
  return ::poll(&wanted, 1, 0) == 0;
}

}  // namespace

// A client is kept even without a connection, because a new TLS context for each attempt
// would cost noticeable CPU time while a peer is down.
class IdleClients {
 public:
  std::shared_ptr<httplib::Client> borrow(const std::string& url, const TlsInfo& tls) {
    // Copies of one Config may have been given the certificates of different members.
    Slot slot = take(base::text(url, "\n", tls.certFile, "\n", tls.clientCertFile, "\n",
                                tls.trustedCaFile, "\n", tls.crlFile));
    if (!slot.client) slot.client = newClient(url, tls);
    const Moment now = csp::Clock::now();
    if (now >= slot.reusableUntil || !isOpenAndQuiet(*slot.client)) {
      slot.client->stop();  // closes the connection
      slot.reusableUntil = now + kMaxReuseAge;
    }
    resetClient(*slot.client);
    slot.client->set_keep_alive(true);
    return {slot.client.get(),
            [this, slot](httplib::Client*) mutable { giveBack(std::move(slot)); }};
  }

 private:
  struct Slot {
    std::string key;
    std::shared_ptr<httplib::Client> client = {};
    Moment reusableUntil = {};  // of the connection
    Moment idleSince = {};
  };

  // Also drops the clients of URLs that are no longer called, such as a removed member's.
  Slot take(const std::string& key) {
    const Moment oldest = csp::Clock::now() - kMaxReuseAge;
    const csp::MutexLock lock(lock_);
    slots_.remove_if([&](const Slot& slot) { return slot.idleSince < oldest; });
    const auto found = std::ranges::find(slots_, key, &Slot::key);
    if (found == slots_.end()) return {.key = key};
    Slot slot = std::move(*found);
    slots_.erase(found);
    return slot;
  }

  // If a connection has ended, the peer's machine may have vanished, and each other
  // connection to it would cost a timeout.
  void giveBack(Slot slot) {
    const bool hasEnded = slot.client->is_socket_open() == 0;
    slot.idleSince = csp::Clock::now();
    const csp::MutexLock lock(lock_);
    for (Slot& other : slots_) {
      if (hasEnded && other.key == slot.key) other.reusableUntil = {};
    }
    if (std::ranges::count(slots_, slot.key, &Slot::key) < kMaxIdleClientsPerUrl) {
      slots_.push_front(std::move(slot));
    }
  }

  csp::AnnotatedMutex lock_;
  std::list<Slot> slots_ RAFT_GUARDED_BY(lock_);  // the most recently used first
};

// A GET request on a thread of its own. The lock of BackgroundQueries guards the fields.
struct BackgroundQuery {
  std::string url = {};
  std::shared_ptr<httplib::Client> client = {};  // null once the request has ended
  Moment startedAt = csp::Clock::now();
  Moment endedAt = Moment::max();
  bool hasResponse = false;
  httplib::Response response = {};
  csp::Thread thread = {};

  // Returns whether the request shows that another request to the URL would hang too.
  bool isOverdue(Moment now) const {
    return !hasResponse && std::min(now, endedAt) - startedAt >= kSlowPeerWait &&
           now - kPauseAfterTimeout < endedAt;
  }
};

// The requests to the URLs of one peer.
using PeerQuery = std::vector<std::shared_ptr<BackgroundQuery>>;

// Returns when the peer responded, or when its last URL failed, or Moment::max().
static Moment settledAt(const PeerQuery& peer) {
  Moment firstResponse = Moment::max();
  Moment lastEnd = Moment::min();
  for (const auto& query : peer) {
    if (query->hasResponse) firstResponse = std::min(firstResponse, query->endedAt);
    lastEnd = std::max(lastEnd, query->endedAt);
  }
  return std::min(firstResponse, lastEnd);
}

class BackgroundQueries {
 public:
  explicit BackgroundQueries(IdleClients& clients) : clients_(clients) {}
  BackgroundQueries(const BackgroundQueries&) = delete;

  // stop() misses a request that has not connected yet, so it is repeated.
  ~BackgroundQueries() {
    csp::MutexLock lock(lock_);
    for (const auto& query : queries_) {
      while (query->client) {
        query->client->stop();
        lock.waitUntil(changed_, csp::Clock::now() + std::chrono::milliseconds(10));
      }
    }
    collectEnded();
  }

  std::vector<std::optional<httplib::Response>> get(
      const std::vector<std::vector<std::string>>& peers, const Config& config,
      const std::string& path, PeerWait wait) {
    std::vector<PeerQuery> round;
    for (const std::vector<std::string>& urls : peers) {
      PeerQuery& peer = round.emplace_back();
      for (const std::string& url : urls) {
        if (wait == PeerWait::Brief && isOverdue(url)) continue;
        peer.push_back(start(url, config.tls, path));
      }
    }
    const Moment begin = csp::Clock::now();
    await(round, begin + kSlowPeerWait);
    for (const std::string& url : newlySilent(round)) {
      config.logger(raft::Level::Warning,
                    base::text("the peer at ", url, " has not responded within ",
                               kSlowPeerWait.count(), " ms"));
    }
    if (wait == PeerWait::Brief) {
      await(round, begin + kSilentPeersWait);
    } else {
      awaitAll(round);
    }
    return responsesOf(round);
  }

 private:
  bool isOverdue(const std::string& url) {
    const csp::MutexLock lock(lock_);
    return std::ranges::any_of(queries_, [&url](const auto& earlier) {
      return earlier->url == url && earlier->isOverdue(csp::Clock::now());
    });
  }

  std::shared_ptr<BackgroundQuery> start(const std::string& url, const TlsInfo& tls,
                                         const std::string& path) {
    auto query = std::make_shared<BackgroundQuery>(
        BackgroundQuery{.url = url, .client = clients_.borrow(url, tls)});
    try {
      const csp::MutexLock lock(lock_);
      query->thread = csp::Thread([this, own = query.get(), path] { run(*own, path); });
      queries_.push_back(query);
    } catch (const std::system_error&) {
      run(*query, path);  // a lack of threads must not make the peer count as down
    }
    return query;
  }

  void run(BackgroundQuery& query, const std::string& path) {
    httplib::Result result = query.client->Get(path);  // only this thread resets `client`
    const csp::MutexLock lock(lock_);
    query.client.reset();
    query.endedAt = csp::Clock::now();
    query.hasResponse = static_cast<bool>(result);
    if (result) {
      query.response = std::move(*result);
      silent_.erase(query.url);
    }
    changed_.notify_all();
  }

  // Waits until all peers have settled, but not beyond `limit`, and no longer than
  // kSlowPeerWait after the first peer.
  void await(const std::vector<PeerQuery>& round, Moment limit) {
    csp::MutexLock lock(lock_);
    for (;;) {
      bool isComplete = true;
      for (const PeerQuery& peer : round) {
        if (peer.empty()) continue;
        if (settledAt(peer) == Moment::max()) {
          isComplete = false;
        } else {
          limit = std::min(limit, settledAt(peer) + kSlowPeerWait);
        }
      }
      if (isComplete || !lock.waitUntil(changed_, limit)) return;
    }
  }

  void awaitAll(const std::vector<PeerQuery>& round) {
    csp::MutexLock lock(lock_);
    for (const PeerQuery& peer : round) {
      while (settledAt(peer) == Moment::max()) lock.wait(changed_);
    }
  }

  std::vector<std::string> newlySilent(const std::vector<PeerQuery>& round) {
    std::vector<std::string> urls;
    const csp::MutexLock lock(lock_);
    for (const PeerQuery& peer : round) {
      if (settledAt(peer) != Moment::max()) continue;
      for (const auto& query : peer) {
        if (query->client && silent_.insert(query->url).second) {
          urls.push_back(query->url);
        }
      }
    }
    return urls;
  }

  std::vector<std::optional<httplib::Response>> responsesOf(
      const std::vector<PeerQuery>& round) {
    std::vector<std::optional<httplib::Response>> responses;
    const csp::MutexLock lock(lock_);
    for (const PeerQuery& peer : round) {
      std::optional<httplib::Response>& response = responses.emplace_back();
      for (const auto& query : peer) {
        if (query->hasResponse && !response) response = std::move(query->response);
      }
    }
    collectEnded();
    return responses;
  }

  // A thread whose request has ended does not need the lock again.
  void collectEnded() RAFT_REQUIRES(lock_) {
    const Moment now = csp::Clock::now();
    for (const auto& query : queries_) {
      if (!query->client && query->thread.joinable()) query->thread.join();
    }
    queries_.remove_if(
        [now](const auto& query) { return !query->client && !query->isOverdue(now); });
  }

  IdleClients& clients_;
  csp::AnnotatedMutex lock_;
  csp::Condition changed_;
  std::list<std::shared_ptr<BackgroundQuery>> queries_ RAFT_GUARDED_BY(lock_);
  std::set<std::string> silent_ RAFT_GUARDED_BY(lock_);  // logged, with no response since
};

struct SharedClients {
  IdleClients idle;
  BackgroundQueries queries{idle};
};

struct ClientPool {
  std::shared_ptr<SharedClients> shared = std::make_shared<SharedClients>();
  PeerWait wait = PeerWait::Full;
};

std::shared_ptr<ClientPool> newClientPool() {
  return std::make_shared<ClientPool>();
}

Config withPeerWait(Config config, PeerWait wait) {
  config.clients = std::make_shared<ClientPool>(ClientPool{config.clients->shared, wait});
  return config;
}

std::shared_ptr<httplib::Client> borrowClient(const Config& config,
                                              const std::string& url) {
  return config.clients->shared->idle.borrow(url, config.tls);
}

httplib::Result getFromAnyUrl(const std::vector<std::string>& urls, const Config& config,
                              const std::string& path) {
  for (const std::string& url : urls) {
    if (auto response = borrowClient(config, url)->Get(path)) return response;
  }
  return {nullptr, httplib::Error::Connection};
}

std::vector<std::optional<httplib::Response>> getFromPeers(
    const std::vector<std::vector<std::string>>& peers, const Config& config,
    const std::string& path) {
  return config.clients->shared->queries.get(peers, config, path, config.clients->wait);
}

void callConcurrently(std::size_t count, const std::function<void(std::size_t)>& call) {
  std::vector<csp::Thread> threads;
  for (std::size_t i = 1; i < count; ++i) {
    try {
      threads.emplace_back([&call, i] { call(i); });
    } catch (const std::system_error&) {
      call(i);
    }
  }
  if (count > 0) call(0);
  for (csp::Thread& thread : threads) thread.join();
}

}  // namespace rafthttp
