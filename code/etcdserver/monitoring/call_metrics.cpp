// Counts calls and their messages, and formats the counts as metrics. Tested by
// etcdserver/monitoring/metrics_test.cpp.
#include "etcdserver/monitoring/call_metrics.hpp"

#include <array>
#include <chrono>
#include <memory>
#include <utility>

#include "base/text.hpp"
#include "etcdserver/rpc/methods.hpp"
#include "raftdaemon/metrics.hpp"
#include "server/metrics/histogram.hpp"

namespace etcdserver {
namespace {

using base::text;
using grpc::MethodStats;
using raftdaemon::metricHeader;
using raftdaemon::metricLines;

struct CountedMethod {
  std::string_view path;
  std::string_view type = "unary";  // the value of the label grpc_type
};

constexpr CountedMethod kCountedMethods[] = {
    {"/etcdserverpb.KV/Range"},
    {"/etcdserverpb.KV/RangeStream", "server_stream"},
    {"/etcdserverpb.KV/Put"},
    {"/etcdserverpb.KV/DeleteRange"},
    {"/etcdserverpb.KV/Txn"},
    {"/etcdserverpb.KV/Compact"},
    {"/etcdserverpb.Watch/Watch", "bidi_stream"},
    {"/etcdserverpb.Lease/LeaseGrant"},
    {"/etcdserverpb.Lease/LeaseRevoke"},
    {"/etcdserverpb.Lease/LeaseKeepAlive", "bidi_stream"},
    {"/etcdserverpb.Lease/LeaseTimeToLive"},
    {"/etcdserverpb.Lease/LeaseLeases"},
    {"/etcdserverpb.Cluster/MemberAdd"},
    {"/etcdserverpb.Cluster/MemberRemove"},
    {"/etcdserverpb.Cluster/MemberUpdate"},
    {"/etcdserverpb.Cluster/MemberList"},
    {"/etcdserverpb.Cluster/MemberPromote"},
    {"/etcdserverpb.Maintenance/Alarm"},
    {"/etcdserverpb.Maintenance/Status"},
    {"/etcdserverpb.Maintenance/Defragment"},
    {"/etcdserverpb.Maintenance/Hash"},
    {"/etcdserverpb.Maintenance/HashKV"},
    {"/etcdserverpb.Maintenance/Snapshot", "server_stream"},
    {"/etcdserverpb.Maintenance/MoveLeader"},
    {"/etcdserverpb.Maintenance/Downgrade"},
    {"/etcdserverpb.Auth/AuthEnable"},
    {"/etcdserverpb.Auth/AuthDisable"},
    {"/etcdserverpb.Auth/AuthStatus"},
    {"/etcdserverpb.Auth/Authenticate"},
    {"/etcdserverpb.Auth/UserAdd"},
    {"/etcdserverpb.Auth/UserGet"},
    {"/etcdserverpb.Auth/UserList"},
    {"/etcdserverpb.Auth/UserDelete"},
    {"/etcdserverpb.Auth/UserChangePassword"},
    {"/etcdserverpb.Auth/UserGrantRole"},
    {"/etcdserverpb.Auth/UserRevokeRole"},
    {"/etcdserverpb.Auth/RoleAdd"},
    {"/etcdserverpb.Auth/RoleGet"},
    {"/etcdserverpb.Auth/RoleList"},
    {"/etcdserverpb.Auth/RoleDelete"},
    {"/etcdserverpb.Auth/RoleGrantPermission"},
    {"/etcdserverpb.Auth/RoleRevokePermission"},
    {"/v3lockpb.Lock/Lock"},
    {"/v3lockpb.Lock/Unlock"},
    {"/v3electionpb.Election/Campaign"},
    {"/v3electionpb.Election/Proclaim"},
    {"/v3electionpb.Election/Leader"},
    {"/v3electionpb.Election/Observe", "server_stream"},
    {"/v3electionpb.Election/Resign"},
    {"/grpc.health.v1.Health/Check"},
    {"/grpc.health.v1.Health/List"},
    {"/grpc.health.v1.Health/Watch", "server_stream"},
};

// The values of the label grpc_code, indexed by status code.
constexpr std::array<std::string_view, grpc::kCodeCount> kCodeLabels = {
    "OK",
    "Canceled",
    "Unknown",
    "InvalidArgument",
    "DeadlineExceeded",
    "NotFound",
    "AlreadyExists",
    "PermissionDenied",
    "ResourceExhausted",
    "FailedPrecondition",
    "Aborted",
    "OutOfRange",
    "Unimplemented",
    "Internal",
    "Unavailable",
    "DataLoss",
    "Unauthenticated"};

// A call whose client has gone counts as cancelled, whatever its handler responds.
class CountedCall final : public grpc::Call {
 public:
  CountedCall(grpc::CallPtr call, grpc::CallStats& all)
      : call_(std::move(call)), stats_(meter_.start(all, call_->request().method)) {
    RAFT_CHECK(stats_ != nullptr, "only calls of registered methods are wrapped");
    stats_->received.add(call_->request().message.size());
  }
  ~CountedCall() override { finish(grpc::Code::Unavailable); }

  void answer(std::string_view message) override {
    stats_->sent.add(message.size());
    finish(grpc::Code::Ok);
    call_->answer(message);
  }
  void end(grpc::Status status) override {
    finish(status.code);
    call_->end(std::move(status));
  }
  bool send(std::string_view message) override {
    stats_->sent.add(message.size());
    return call_->send(message);
  }

  // A JSON call cannot start again, so it is rejected if it cannot wait.
  bool postpone() override {
    const bool isRejected = call_->postpone();
    if (isRejected) meter_.finish(grpc::Code::ResourceExhausted);
    return isRejected;
  }

  const grpc::Request& request() const override { return call_->request(); }
  bool isOver() const override { return call_->isOver(); }
  bool hasHungUp() const override { return call_->hasHungUp(); }
  std::size_t maxResponseBytes() const override { return call_->maxResponseBytes(); }
  void holdUntilSent(const std::shared_ptr<void>& resource) override {
    call_->holdUntilSent(resource);
  }
  void restartTimeout() override { call_->restartTimeout(); }
#if STAGE >= LEASE
  std::optional<std::string> receive() override {
    std::optional<std::string> message = call_->receive();
    if (message) stats_->received.add(message->size());
    return message;
  }
  void push(std::string_view message) override {
    stats_->sent.add(message.size());
    call_->push(message);
  }
  bool hasSaidAll() const override { return call_->hasSaidAll(); }
  bool hasRoom() override { return call_->hasRoom(); }
  void wakeWith(const std::function<void()>& wake) override { call_->wakeWith(wake); }
#endif

 private:
  void finish(grpc::Code code) {
    if (meter_.isRunning()) meter_.finish(isOver() ? grpc::Code::Canceled : code);
  }

  const grpc::CallPtr call_;
  grpc::CallMeter meter_;
  MethodStats* const stats_;
};

std::string labelsOf(const CountedMethod& method) {
  const std::size_t slash = method.path.rfind('/');
  return text("grpc_method=\"", method.path.substr(slash + 1), "\",grpc_service=\"",
              method.path.substr(1, slash - 1), "\",grpc_type=\"", method.type, "\"");
}

// Codes that have not occurred are listed too, because Prometheus computes no rate from
// the first sample of a series, and an alert would miss the first burst of errors.
std::string handledLines(const std::string& labels, const MethodStats& stats) {
  std::string lines;
  for (std::size_t code = 0; code < grpc::kCodeCount; ++code) {
    lines += text("grpc_server_handled_total{grpc_code=\"", kCodeLabels[code], "\",",
                  labels, "} ", stats.handled[code].get(), "\n");
  }
  return lines;
}

std::string latencyLines(const std::string& labels, const MethodStats& stats) {
  constexpr std::string_view kName = "grpc_server_handling_seconds";
  const auto& bounds = grpc::kLatencyBoundsMillis;
  std::string lines;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i <= bounds.size(); ++i) {
    count += stats.latencies[i].get();
    const std::string bound =
        i < bounds.size() ? server::formatSeconds(std::chrono::milliseconds(bounds[i]))
                          : "+Inf";
    lines += text(kName, "_bucket{", labels, ",le=\"", bound, "\"} ", count, "\n");
  }
  const std::chrono::nanoseconds sum(stats.latencyNanoseconds.get());
  return lines + text(kName, "_sum{", labels, "} ", server::formatSeconds(sum), "\n",
                      kName, "_count{", labels, "} ", count, "\n");
}

}  // namespace

grpc::CallStats newCallStats(bool measuresLatency) {
  grpc::CallStats all;
  for (const CountedMethod& method : kCountedMethods) {
    all[method.path].kind = kindOf(method.path);
    all[method.path].measuresLatency = measuresLatency;
  }
  return all;
}

grpc::CallPtr counted(grpc::CallPtr call, grpc::CallStats& stats) {
  if (!stats.contains(call->request().method)) return call;
  return std::make_unique<CountedCall>(std::move(call), stats);
}

// The finished calls are read before the started ones, so that a short call that runs
// between the two reads does not make the number of open calls negative.
std::string metricsOf(const grpc::CallStats& stats) {
  std::string lines = metricHeader("counter", "grpc_server_handled_total");
  std::string latencies;
  std::uint64_t receivedBytes = 0;
  std::uint64_t sentBytes = 0;
  for (const CountedMethod& method : kCountedMethods) {
    const MethodStats& its = stats.at(method.path);
    lines += handledLines(labelsOf(method), its);
    if (its.measuresLatency) latencies += latencyLines(labelsOf(method), its);
    receivedBytes += its.received.bytes.get();
    sentBytes += its.sent.bytes.get();
  }
  if (!latencies.empty()) {
    lines += metricHeader("histogram", "grpc_server_handling_seconds") + latencies;
  }
  const auto addForEachMethod = [&](std::string_view name, auto valueOf) {
    lines += metricHeader("counter", name);
    for (const CountedMethod& method : kCountedMethods) {
      lines +=
          text(name, "{", labelsOf(method), "} ", valueOf(stats.at(method.path)), "\n");
    }
  };
  addForEachMethod("grpc_server_started_total",
                   [](const MethodStats& its) { return its.started.get(); });
  addForEachMethod("grpc_server_msg_received_total",
                   [](const MethodStats& its) { return its.received.messages.get(); });
  addForEachMethod("grpc_server_msg_sent_total",
                   [](const MethodStats& its) { return its.sent.messages.get(); });
  lines += metricLines("counter", "etcd_network_client_grpc_received_bytes_total",
                       receivedBytes);
  lines += metricLines("counter", "etcd_network_client_grpc_sent_bytes_total", sentBytes);
  return lines;
}

}  // namespace etcdserver
