// Tested by watch/watchable_store_test.cpp.
#include "watch/outbox.hpp"

#include <utility>

namespace watch {
namespace {

// estimated bytes of a record's numeric fields, or of a response's header
constexpr std::size_t kOfNumbers = kMinEventBytes;

std::size_t sizeOf(const mvcc::KeyValue& kv) {
  return kOfNumbers + kv.key.size() + kv.value.size();
}

std::size_t sizeOf(const pb::Event& event) {
  return sizeOf(event.kv) + (event.prevKv ? sizeOf(*event.prevKv) : 0);
}

}  // namespace

std::size_t bytesOf(const std::vector<pb::Event>& events) {
  std::size_t bytes = 0;
  for (const pb::Event& event : events) bytes += sizeOf(event);
  return bytes;
}

void Outbox::add(const Watcher& watcher, std::int64_t revision,
                 std::vector<pb::Event> events) {
  const auto [open, isNew] = open_.try_emplace(watcher.id, items_.size());
  if (isNew) {
    items_.push_back({{.watchId = watcher.id}, watcher.wantsFragments});
    bytes_ += kOfNumbers;
  }
  pb::WatchResponse& response = items_[open->second].response;
  response.header.revision = revision;
  for (pb::Event& event : events) {
    bytes_ += sizeOf(event);
    response.events.push_back(std::move(event));
  }
}

void Outbox::reach(const Watcher& watcher, std::int64_t revision) {
  const auto open = open_.find(watcher.id);
  if (open != open_.end()) items_[open->second].response.header.revision = revision;
}

void Outbox::say(pb::WatchResponse response) {
  open_.clear();
  bytes_ += kOfNumbers;
  items_.push_back({std::move(response)});
}

Responses Outbox::take() {
  Responses out;
  for (auto& [response, mayBeCut] : std::exchange(items_, {})) {
    mayBeCut ? cut(std::move(response), out) : out.push_back(std::move(response));
  }
  open_.clear();
  bytes_ = 0;
  return out;
}

// Every fragment but the last has `fragment` set. Each fragment has at least one event.
void Outbox::cut(pb::WatchResponse whole, Responses& out) const {
  std::vector<pb::Event> events = std::exchange(whole.events, {});
  out.push_back(whole);
  std::size_t bytes = kOfNumbers;
  for (pb::Event& event : events) {
    if (bytes + sizeOf(event) > sizes_.fragment && !out.back().events.empty()) {
      out.back().fragment = true;
      out.push_back(whole);
      bytes = kOfNumbers;
    }
    bytes += sizeOf(event);
    out.back().events.push_back(std::move(event));
  }
}

}  // namespace watch
