#include "raftcheck/core/clients.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "base/text.hpp"
#include "rafttest/linearizable.hpp"

namespace raftcheck::core {
namespace {

using base::text;
using Result = Call::Result;

constexpr std::size_t kMaxSearchStates = 3'000;
constexpr int kNotLeader = 11;
constexpr int kNoSuchKey = 20;
constexpr int kMismatch = 22;

bool isRefused(const Call& call) {
  return call.refusals >= call.copies;
}

std::string describeCall(const Call& call) {
  return text(clientName(call.client), "'s ", describeRequest(call.request));
}

using History = std::vector<rafttest::Operation>;

// Returns whether the requests can have taken effect in the order of their results, which
// is the usual case and needs almost no search.
bool fitsOrderOfResults(History history) {
  const std::uint64_t size = history.size();
  std::uint64_t index = 0;
  for (rafttest::Operation& operation : history) {
    if (operation.end == rafttest::Operation::kNever) {
      operation.call *= size;
    } else {
      operation.call = operation.end = operation.end * size + index;
    }
    ++index;
  }
  const auto verdict = rafttest::checkLinearizability(history, kMaxSearchStates);
  return !verdict.contradiction && !verdict.isUndecided;
}

rafttest::Linearizability checkKey(const History& history) {
  if (fitsOrderOfResults(history)) return {};
  // Any unanswered write may explain a failed cas, which makes the search much longer.
  // The other operations must be linearizable by themselves, so they are checked first.
  History easier = history;
  const std::size_t failedSwaps = std::erase_if(
      easier, [](const rafttest::Operation& one) { return one.from && !one.isWrite; });
  rafttest::Linearizability first =
      rafttest::checkLinearizability(easier, kMaxSearchStates);
  if (first.contradiction || failedSwaps == 0) return first;
  return rafttest::checkLinearizability(history, kMaxSearchStates);
}

// Checks the history as it was at the end of step `last`.
rafttest::Linearizability checkUntil(const std::vector<Call>& calls, std::uint64_t last) {
  std::map<std::int64_t, History> byKey;
  for (const Call& call : calls) {
    const Request& request = call.request;
    const Result result = call.end <= last ? call.result : Result::None;
    const bool isRead = request.type == Request::Type::Read;
    if (call.start > last) break;
    if (result == Result::None && isRead) continue;
    if (call.result == Result::None && isRefused(call)) continue;
    // A result in one step precedes a request in the next step.
    rafttest::Operation operation = {.key = text(request.key), .call = 2 * call.start};
    if (result != Result::None) operation.end = 2 * call.end + 1;
    if (result != Result::NoSuchKey) {
      operation.isWrite = !isRead && result != Result::Mismatch;
      if (request.type == Request::Type::Cas) operation.from = text(request.from);
      if (result != Result::Mismatch) {
        operation.value = text(isRead ? call.value : request.value);
      }
    }
    byKey[request.key].push_back(std::move(operation));
  }
  bool isUndecided = false;
  for (const auto& [key, history] : byKey) {
    rafttest::Linearizability verdict = checkKey(history);
    if (verdict.contradiction) return verdict;
    isUndecided = isUndecided || verdict.isUndecided;
  }
  return {.isUndecided = isUndecided};
}

std::string describeResult(const Call& call) {
  if (call.result == Result::NoSuchKey) return "found no such key";
  if (call.result == Result::Mismatch) return "found another value";
  if (call.request.type == Request::Type::Read) return text("returned ", call.value);
  return "succeeded";
}

// Describes the result that contradicts earlier ones, and names the most relevant.
Failure explainResult(const std::vector<Call>& calls, const Call& wrong) {
  Failure failure = {Rule::Linearizability,
                     text(describeCall(wrong), " ", describeResult(wrong))};
  failure.calls = {static_cast<int>(&wrong - calls.data())};
  const bool sawValue =
      wrong.result == Result::Ok && wrong.request.type != Request::Type::Write;
  const std::int64_t seen =
      wrong.request.type == Request::Type::Read ? wrong.value : wrong.request.from;
  const Call* latest = nullptr;
  const Call* source = nullptr;
  for (const Call& call : calls) {
    if (call.request.key != wrong.request.key || &call == &wrong) continue;
    if (sawValue && call.request.type != Request::Type::Read &&
        call.request.value == seen) {
      source = &call;
    }
    if (call.result == Result::None || call.end >= wrong.start) continue;
    if (latest == nullptr || call.end >= latest->end) latest = &call;
  }
  if (source != nullptr && source->result == Result::None && isRefused(*source)) {
    failure.message += text(", although ", describeCall(*source),
                            " got error 11, which promises that it never takes effect.");
    failure.calls.push_back(static_cast<int>(source - calls.data()));
    return failure;
  }
  if (sawValue && source == nullptr) {
    failure.message += ", but no client wrote that value to that key.";
    return failure;
  }
  if (latest != nullptr) {
    failure.message +=
        text(" after ", describeCall(*latest), " ", describeResult(*latest));
    failure.calls.push_back(static_cast<int>(latest - calls.data()));
  }
  failure.message += ". No order in which each request takes effect once explains this.";
  return failure;
}

}  // namespace

int Clients::named(int origin) const {
  const auto found = byOrigin_.find(origin);
  return found == byOrigin_.end() ? -1 : found->second;
}

int Clients::find(int client, std::int64_t msgId) const {
  if (client < 1 || client > std::ssize(byClient_)) return -1;
  const std::vector<int>& own = byClient_[static_cast<std::size_t>(client - 1)];
  if (msgId < 1 || msgId > std::ssize(own)) return -1;
  return own[static_cast<std::size_t>(msgId - 1)];
}

int Clients::send(int origin, const Request& request, std::uint64_t step) {
  const auto [found, isNew] =
      byOrigin_.try_emplace(origin, static_cast<int>(calls_.size()));
  const int index = found->second;
  if (isNew) {
    if (idle_.empty()) {
      byClient_.emplace_back();
      idle_.push_back(static_cast<int>(byClient_.size()));
    }
    const int client = idle_.back();
    idle_.pop_back();
    std::vector<int>& own = byClient_[static_cast<std::size_t>(client - 1)];
    own.push_back(index);
    calls_.push_back({.client = client,
                      .msgId = std::ssize(own),
                      .request = request,
                      .start = step,
                      .origin = origin});
  }
  ++calls_[static_cast<std::size_t>(index)].copies;
  return index;
}

std::optional<Failure> Clients::receive(int index, const Output& reply,
                                        std::uint64_t step, bool trustsRefusal) {
  Call& call = calls_[static_cast<std::size_t>(index)];
  if (call.result != Result::None) return std::nullopt;
  const auto wrong = [&](Rule rule, std::string_view why) {
    return Failure{.rule = rule,
                   .message = text(describeCall(call), " got the reply ",
                                   excerpt(reply.json), ", ", why, "."),
                   .calls = {index}};
  };
  const Request::Type type = call.request.type;
  Result result = Result::Ok;
  bool fits = reply.type == text(typeOf(call.request), "_ok");
  if (reply.type == "error") {
    if (!reply.code) return wrong(Rule::Protocol, "which needs an integer `code`");
    if (reply.code == kNotLeader && trustsRefusal && !isRefused(call)) ++call.refusals;
    if (reply.code != kNoSuchKey && reply.code != kMismatch) return std::nullopt;
    result = reply.code == kNoSuchKey ? Result::NoSuchKey : Result::Mismatch;
    fits = type == Request::Type::Cas ||
           (type == Request::Type::Read && result == Result::NoSuchKey);
  } else if (reply.type != "read_ok" && reply.type != "write_ok" &&
             reply.type != "cas_ok") {
    return wrong(Rule::Protocol, "but a reply is read_ok, write_ok, cas_ok or error");
  }
  if (!fits) return wrong(Rule::Linearizability, "which answers another kind of request");
  if (reply.type == "read_ok" && !reply.value) {
    return wrong(Rule::Protocol,
                 "which needs an integer `value`; a missing key is error 20");
  }
  if (result == Result::Ok && type != Request::Type::Read && isRefused(call)) {
    return wrong(Rule::Linearizability,
                 "although error 11 had promised that it would never take effect");
  }
  call.result = result;
  call.value = reply.value.value_or(0);
  call.end = step;
  idle_.push_back(call.client);
  return std::nullopt;
}

HistoryVerdict Clients::check() const {
  std::uint64_t high = 0;
  for (const Call& call : calls_) high = std::max(high, call.end);
  const rafttest::Linearizability whole = checkUntil(calls_, high);
  if (!whole.contradiction) return {.isUndecided = whole.isUndecided};
  // Find the first step after which the history is wrong.
  std::string key = *whole.contradiction;
  for (std::uint64_t low = 0; low < high;) {
    const std::uint64_t middle = (low + high) / 2;
    if (const auto found = checkUntil(calls_, middle).contradiction) {
      high = middle;
      key = *found;
    } else {
      low = middle + 1;
    }
  }
  // Among that step's results, a write's is the least likely to be the wrong one.
  const Call* wrong = nullptr;
  const auto rank = [](const Call& call) {
    return std::pair(call.end, call.request.type != Request::Type::Write);
  };
  for (const Call& call : calls_) {
    if (call.result == Result::None || call.end > high) continue;
    if (text(call.request.key) != key) continue;
    if (wrong == nullptr || rank(call) >= rank(*wrong)) wrong = &call;
  }
  RAFT_CHECK(wrong != nullptr, "a history without results is linearizable");
  return {.failure = explainResult(calls_, *wrong)};
}

std::string describeRequest(const Request& request) {
  if (request.type == Request::Type::Read) return text("read of key ", request.key);
  if (request.type == Request::Type::Write) {
    return text("write of ", request.value, " to key ", request.key);
  }
  return text("cas of key ", request.key, " from ", request.from, " to ", request.value);
}

}  // namespace raftcheck::core
