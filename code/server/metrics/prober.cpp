// The thread that probes each peer and records the round-trip time. Tested by
// server/metrics/metrics_test.cpp.
#include "server/metrics/prober.hpp"

#include <tuple>

#include "csp/select.hpp"

namespace server {
namespace {

constexpr const char* kProbing = "/raft/probing";

}  // namespace

Prober::Prober(const rafthttp::Config& config, const Cluster& cluster, Metrics& metrics,
               csp::Duration interval)
    : config_(config),
      cluster_(cluster),
      metrics_(metrics),
      interval_(interval),
      thread_([this] { run(); }) {}

void Prober::run() {
  const auto probeAll = [this] {
    for (const MemberInfo& peer : cluster_.members()) {
      if (peer.id != config_.id && !peer.peerUrls.empty()) probe(peer);
    }
    return true;
  };
  const auto stop = [] { return false; };
  while (csp::select(csp::recv(csp::after(interval_), probeAll),
                     csp::recv(until_.context.done(), stop))) {
  }
}

void Prober::probe(const MemberInfo& peer) {
  rafthttp::Caller caller(config_, peer.id, peer.peerUrls);
  {
    const csp::MutexLock lock(lock_);
    if (until_.context.err()) return;
    caller_ = &caller;
  }
  std::ignore = caller.call([&](httplib::Client& client, const httplib::Headers&) {
    if (client.is_socket_open() == 0) {  // not timed, because it has to connect
      if (auto first = client.Get(kProbing); !first) return first;
    }
    const auto begin = csp::Clock::now();
    auto answer = client.Get(kProbing);
    const auto took = csp::Clock::now() - begin;
    if (answer) metrics_.with(peer.id, [&](auto& its) { its.roundTrip.add(took); });
    return answer;
  });
  const csp::MutexLock lock(lock_);
  caller_ = nullptr;
}

void Prober::stop() {
  until_.cancel();
  {
    const csp::MutexLock lock(lock_);
    if (caller_ != nullptr) caller_->stop();
  }
  if (thread_.joinable()) thread_.join();
}

}  // namespace server
