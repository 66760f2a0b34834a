// Runs the checks of /livez and /readyz, and formats their results. Tested by
// etcdserver/monitoring/probes_test.cpp.
#include "etcdserver/monitoring/probes.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <tuple>
#include <utility>

#include "base/text.hpp"

namespace etcdserver {
namespace {

// Each check returns why it has failed, or an empty text. `readError` is the result of
// the linearizable read, if the request needs one.
struct ProbeCheck {
  std::string_view probe;
  std::string_view name;
  std::string (*run)(const Service& service, Error readError);
};

std::string checkSerializableRead(const Service& service, Error) {
  std::ignore = service.revision();  // blocks if the store is deadlocked
  return {};
}

std::string checkLinearizableRead(const Service&, Error readError) {
  return readError ? statusOf(readError).message : "";
}

std::string checkCorruption(const Service& service, Error) {
  const auto isCorrupt = [](const pb::AlarmMember& raised) {
    return raised.alarm == pb::AlarmType::Corrupt;
  };
  const bool isRaised = std::ranges::any_of(service.backend.summary().alarms, isCorrupt);
  return isRaised ? "alarm activated: CORRUPT" : "";
}

std::string checkNonLearner(const Service& service, Error) {
  const auto isThisLearner = [&](const server::MemberInfo& member) {
    return member.id == service.server.peer().id && member.isLearner;
  };
  const bool isLearner = std::ranges::any_of(service.server.members(), isThisLearner);
  return isLearner ? "not supported for learner" : "";
}

constexpr ProbeCheck kProbeChecks[] = {
    {"/livez", "serializable_read", checkSerializableRead},
    {"/readyz", "data_corruption", checkCorruption},
    {"/readyz", "serializable_read", checkSerializableRead},
    {"/readyz", "linearizable_read", checkLinearizableRead},
    {"/readyz", "non_learner", checkNonLearner}};

bool isPathOf(const ProbeCheck& check, std::string_view path) {
  return path == check.probe || path == base::text(check.probe, "/", check.name);
}

// As in etcd, `exclude` has no effect on the path of a single check.
bool isSelected(const ProbeCheck& check, const raftnet::HttpRequest& request) {
  if (request.path == check.probe) return !isExcluded(request, check.name);
  return isPathOf(check, request.path);
}

}  // namespace

bool isProbePath(std::string_view path) {
  const std::string_view root = path.substr(0, path.find('/', 1));
  return root == "/livez" || root == "/readyz";
}

bool isExcluded(const raftnet::HttpRequest& request, std::string_view name) {
  return std::ranges::any_of(request.parameters, [name](const auto& parameter) {
    return parameter.first == "exclude" && parameter.second == name;
  });
}

Probes::Probes(const Service& service)
    : service_(service),
      local_(service.workers, {}, [this](auto calls) { respond(calls.front(), {}); }),
      linearizable_(raftdaemon::withoutDeparted(
          std::make_shared<raftnet::Batcher<raftnet::HttpCall>>(
              service.workers,
              raftnet::BatchOptions{raftnet::WorkClass::Consensus, 1,
                                    raftnet::kMaxBatchBytes},
              [this](auto calls) { readAndRespond(std::move(calls)); }))) {}

void Probes::take(raftnet::HttpCall call) {
  const raftnet::HttpRequest& request = call.request();
  const auto hasPath = [&](const auto& check) { return isPathOf(check, request.path); };
  if (std::ranges::none_of(kProbeChecks, hasPath))
    return call.answer(raftnet::notFound());
  if (request.method != "GET") {
    call.responseHeaders().emplace_back("Allow", "GET");
    return call.answer(raftnet::textResponse(405, "Method Not Allowed"));
  }
  const bool needsQuorum = std::ranges::any_of(kProbeChecks, [&](const auto& check) {
    return check.run == checkLinearizableRead && isSelected(check, request);
  });
  (needsQuorum ? *linearizable_ : local_).add(std::move(call));
}

void Probes::readAndRespond(std::vector<raftnet::HttpCall> calls) const {
  const raftnet::Deadline deadline(calls.front().request());
  const Error error = service_.server.linearizableReadNotify(deadline.ctx);
  for (raftnet::HttpCall& call : calls) respond(call, error);
}

void Probes::respond(raftnet::HttpCall& call, Error readError) const {
  std::string report;
  bool hasFailed = false;
  for (const ProbeCheck& check : kProbeChecks) {
    if (!isSelected(check, call.request())) continue;
    const std::string failure = check.run(service_, readError);
    hasFailed = hasFailed || !failure.empty();
    report += failure.empty() ? base::text("[+]", check.name, " ok\n")
                              : base::text("[-]", check.name, " failed: ", failure, "\n");
  }
  if (!hasFailed && !call.request().query.contains("verbose")) report.clear();
  call.answer({.status = hasFailed ? 503 : 200,
               .body = report + (hasFailed ? "\n" : "ok\n"),
               .type = "text/plain; charset=utf-8"});
}

}  // namespace etcdserver
