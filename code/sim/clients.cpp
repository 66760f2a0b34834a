// Tested by sim/process_test.cpp.
#include "sim/clients.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace sim {
namespace {

using rafttest::Operation;
using Value = std::optional<std::string>;

// A value was current at some time between the first response to an operation on that
// value and the last request that still observed the value.
struct Span {
  std::uint64_t written = 0;                   // when its write was requested
  std::uint64_t answered = Operation::kNever;  // the time of the first response
  std::uint64_t asked = 0;                     // the time of the last request
  bool isRead = false;
  bool isKept() const { return answered < asked; }  // current throughout the span
  std::uint64_t begin() const { return std::min(answered, asked); }
  std::uint64_t end() const { return std::max(answered, asked); }
};

bool contradict(const std::map<Value, Span>& spans) {
  std::vector<Span> kept, moments;
  for (const auto& [value, span] : spans)
    (span.isKept() ? kept : moments).push_back(span);
  std::ranges::sort(kept, {}, &Span::begin);
  for (std::size_t n = 1; n < kept.size(); ++n) {
    if (kept[n].begin() < kept[n - 1].end()) return true;
  }
  return std::ranges::any_of(moments, [&kept](const Span& moment) {
    const auto after = std::ranges::upper_bound(kept, moment.begin(), {}, &Span::begin);
    return after != kept.begin() && moment.end() < std::prev(after)->end();
  });
}

}  // namespace

std::optional<std::string> Clients::contradiction() const {
  std::map<std::string, std::map<Value, Span>> keys;
  for (const Operation& each : history_) {  // every key starts without a value
    keys[each.key].try_emplace(std::nullopt, Span{.answered = 0});
    if (each.isWrite) keys[each.key][each.value].written = each.call;
  }
  for (const Operation& each : history_) {
    if (each.end == Operation::kNever && !each.isWrite) continue;
    if (!keys[each.key].contains(each.value)) return each.key;  // it was never written
    Span& span = keys[each.key][each.value];
    if (!each.isWrite && each.end < span.written) return each.key;
    span.isRead = span.isRead || !each.isWrite;
    span.answered = std::min(span.answered, each.end);
    span.asked = std::max(span.asked, each.call);
  }
  for (auto& [key, spans] : keys) {
    std::erase_if(spans, [](const auto& each) {  // a write that may never have applied
      return !each.second.isRead && each.second.answered == Operation::kNever;
    });
    if (contradict(spans)) return key;
  }
  return std::nullopt;
}

}  // namespace sim
