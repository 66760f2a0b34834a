// streamload: a load generator for the streaming calls of etcd or raftetcd.
//
//   streamload WHAT COUNT SECONDS URL...
//
//   alive      COUNT clients each renew a lease, as fast as the responses arrive
//   watch      COUNT clients watch all keys, while a hundred others put 256 bytes
//   leases     grants COUNT leases, and exits
//   watchers   COUNT clients each watch one key; prints a line when all are watching
//
// Each client has its own stream, and a hundred clients share a connection.
#include <cstdio>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "bench/grpc_connections.hpp"
#include "csp/machine.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/codec.hpp"
#include "etcdserverpb/lease.hpp"
#include "etcdserverpb/lease_calls.hpp"
#include "etcdserverpb/watch.hpp"
#include "grpc/client.hpp"

namespace {

namespace pb = etcdserverpb;
using Clock = csp::Clock;
using grpc::Client;

constexpr int kTogether = 100;
constexpr std::int64_t kHour = 3600;

// A WatchResponse whose events are counted without being decoded.
struct Heard {
  std::vector<pb::WatchProgressRequest> events = {};

  static void fields(auto& m, auto field) { field(11, "events", m.events); }
};

class Load {
 public:
  explicit Load(std::vector<std::string> urls) : connections_(std::move(urls)) {}

  void grant(int count) {
    for (int i = 0; i < kTogether; ++i) grantNext(clientOf(i), count);
    work([&] { return begun_ == count; });
    begun_ = 0;
  }

  void keepAlive(int count) {
    streams_.resize(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) {
      Client& client = clientOf(i);
      std::int32_t& stream = streams_[static_cast<std::size_t>(i)];
      const std::string request = pb::marshal(pb::LeaseKeepAliveRequest{first_ + i});
      const auto again = [this, &client, &stream, request](std::string_view answer) {
        counted_ += pb::unmarshal<pb::LeaseKeepAliveResponse>(answer)->ttl > 0 ? 1 : 0;
        client.say(stream, request);
      };
      stream = client.begin(etcdserver::kLeaseKeepAlive, request, again, ended);
    }
  }

  void watch(int count, bool isOfAllKeys) {
    const auto heard = [this](std::string_view bytes) {
      const std::size_t events = pb::unmarshal<Heard>(bytes)->events.size();
      if (events == 0) ++begun_;
      counted_ += events;
    };
    for (int i = 0; i < count; ++i) {
      const pb::WatchCreateRequest r = isOfAllKeys
                                           ? pb::WatchCreateRequest{"key", "kez"}
                                           : pb::WatchCreateRequest{base::text("key", i)};
      clientOf(i).begin(etcdserver::kWatch, pb::marshal(pb::WatchRequest{r}), heard,
                        ended);
    }
    work([&] { return begun_ == count; });
  }

  void write(int behind) {
    for (int i = 0; i < kTogether; ++i) put(clientOf(behind + kTogether), i);
  }

  void measure(int seconds) {
    const auto end = Clock::now() + std::chrono::seconds(seconds);
    work([&] { return Clock::now() >= end; });
    std::printf("%zu heard, %zu a second\n", counted_,
                counted_ / static_cast<std::size_t>(seconds));
  }

 private:
  static void ended(const grpc::Reply& reply) { bench::fail(reply.status.message); }

  Client& clientOf(int number) { return connections_.at(number / kTogether); }

  void grantNext(Client& client, int count) {
    if (asked_ == count) return;
    const pb::LeaseGrantRequest r{kHour, first_ + asked_++};
    client.ask(etcdserver::kLeaseGrant, pb::marshal(r),
               [this, &client, count](const grpc::Reply& reply) {
                 if (reply.status.code != grpc::Code::Ok) ended(reply);
                 ++begun_;
                 grantNext(client, count);
               });
  }

  void put(Client& client, int number) {
    const pb::PutRequest r{base::text("key", number), std::string(256, 'x')};
    client.ask(etcdserver::kPut, pb::marshal(r),
               [this, &client, number](const grpc::Reply&) { put(client, number); });
  }

  template <class Condition>
  void work(Condition isDone) {
    while (!isDone()) connections_.exchange(100);
  }

  bench::GrpcConnections connections_;
  const std::int64_t first_ = Clock::now().time_since_epoch().count();  // a lease ID
  std::vector<std::int32_t> streams_;
  int asked_ = 0;
  int begun_ = 0;
  std::size_t counted_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string what = argc > 4 ? argv[1] : "";
  const bool hasLeases = what == "alive" || what == "leases";
  const bool isKnown = hasLeases || what == "watch" || what == "watchers";
  if (!isKnown || bench::numberIn(argv[2]) < 1 || bench::numberIn(argv[3]) < 1) {
    bench::fail("usage: streamload alive|watch|leases|watchers COUNT SECONDS URL...");
  }
  const int count = bench::numberIn(argv[2]);
  Load load({argv + 4, argv + argc});
  if (hasLeases) {
    load.grant(count);
  } else {
    load.watch(count, what == "watch");
  }
  std::printf("%d are there\n", count);
  std::fflush(stdout);
  if (what == "alive") load.keepAlive(count);
  if (what == "watch") load.write(count);
  if (what != "leases") load.measure(bench::numberIn(argv[3]));
}
