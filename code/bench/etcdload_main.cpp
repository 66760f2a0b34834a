// etcdload: a load generator for the unary calls of etcd or raftetcd.
//
//   etcdload WHAT CLIENTS SECONDS PAUSE URL...
//
//   put     writes 256 bytes to one of 100,000 keys
//   get     reads one of these keys
//   fill    writes a million keys, and then exits
//   range   reads a hundred consecutive keys
//
// A client waits PAUSE milliseconds between a response and its next call. Ten clients
// share a connection.
#include <cstdio>
#include <deque>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "base/text.hpp"
#include "bench/grpc_connections.hpp"
#include "csp/machine.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "etcdserverpb/codec.hpp"
#include "etcdserverpb/kv.hpp"
#include "grpc/client.hpp"

namespace {

namespace pb = etcdserverpb;
using Clock = csp::Clock;
using std::chrono::milliseconds;

constexpr std::uint32_t kKeys = 100'000;
constexpr std::uint32_t kFilled = 1'000'000;

std::string keyOf(std::uint32_t number) {
  return base::text("key", 10 * kFilled + number);
}

class Load {
 public:
  Load(std::string what, milliseconds pause) : what_(std::move(what)), pause_(pause) {}

  void add(grpc::Client& connection) { resting_.push_back({Clock::now(), &connection}); }
  bool isDone() const {
    return what_ == "fill" && results_.latencies.size() + results_.failed >= kFilled;
  }

  // Sends the next call of each client whose pause is over.
  void wake() {
    for (const auto now = Clock::now();
         !resting_.empty() && resting_.front().first <= now;) {
      if (what_ != "fill" || asked_ < kFilled) ask(*resting_.front().second);
      resting_.pop_front();
    }
  }

  int report(std::chrono::duration<double> time) {
    const std::size_t succeeded = results_.latencies.size();
    std::printf("%zu answered, %zu failed, %.0f a second, median %.2f ms, p99 %.2f ms\n",
                succeeded, results_.failed, static_cast<double>(succeeded) / time.count(),
                results_.percentile(50), results_.percentile(99));
    return succeeded == 0 ? 1 : 0;
  }

 private:
  void ask(grpc::Client& connection) {
    static const base::Bytes value = std::string(256, 'x');
    const std::uint32_t number = what_ == "fill" ? asked_++ : dice_.below(kKeys);
    const bool writes = what_ == "put" || what_ == "fill";
    const std::string end = what_ == "range" ? keyOf(number + 100) : "";
    const std::string message = writes
                                    ? pb::marshal(pb::PutRequest{keyOf(number), value})
                                    : pb::marshal(pb::RangeRequest{keyOf(number), end});
    connection.ask(writes ? etcdserver::kPut : etcdserver::kRange, message,
                   [this, &connection, start = Clock::now()](const grpc::Reply& reply) {
                     if (reply.status.code == grpc::Code::Ok) {
                       results_.latencies.push_back(Clock::now() - start);
                     } else {
                       ++results_.failed;
                     }
                     resting_.push_back({Clock::now() + pause_, &connection});
                   });
  }

  const std::string what_;
  const milliseconds pause_;
  base::Random dice_{1};
  std::deque<std::pair<Clock::time_point, grpc::Client*>> resting_;
  std::uint32_t asked_ = 0;
  bench::Results results_;
};

}  // namespace

int main(int argc, char** argv) {
  const std::string what = argc > 5 ? argv[1] : "";
  const bool isKnown =
      what == "put" || what == "fill" || what == "get" || what == "range";
  const int clients = isKnown ? bench::numberIn(argv[2]) : 0;
  const std::chrono::seconds duration(isKnown ? bench::numberIn(argv[3]) : 0);
  const milliseconds pause(isKnown ? bench::numberIn(argv[4]) : 0);
  if (clients < 1 || duration.count() < 1 || pause.count() < 0) {
    bench::fail("usage: etcdload put|fill|get|range CLIENTS SECONDS PAUSE URL...");
  }
  Load load(what, pause);
  bench::GrpcConnections connections({argv + 5, argv + argc});
  for (int client = 0; client < clients; ++client) load.add(connections.at(client / 10));

  const auto start = Clock::now();
  while (Clock::now() < start + duration && !load.isDone()) {
    load.wake();
    connections.exchange(pause.count() > 0 ? 1 : 100);
  }
  return load.report(Clock::now() - start);
}
