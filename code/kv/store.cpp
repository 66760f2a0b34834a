// Entries and snapshots of a store. Tested by kv/store_test.cpp.
#include "kv/store.hpp"

#include <utility>

#include "base/check.hpp"
#include "base/random.hpp"
#include "rafthttp/incoming.hpp"

namespace kv {
namespace {

// FNV-1a gives the same result on every machine. The result is mixed once more, because
// the hashes are added up and patterns could cancel. The key's length marks where the
// value starts.
std::uint64_t hashOf(std::string_view key, std::string_view value) {
  std::uint64_t hash = 0xcbf29ce484222325U ^ key.size();
  for (const std::string_view text : {key, value}) {
    for (const char c : text) {
      hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3U;
    }
  }
  return base::Random(hash).next();
}

}  // namespace

std::string Request::encode(unsigned format) const {
  std::string out = rafthttp::markOf(format);
  rafthttp::putNumber(out, id);
  for (const auto& [key, value] : changes) {
    out.push_back(value ? 1 : 0);
    rafthttp::putFrame(out, key);
    if (value) rafthttp::putFrame(out, *value);
  }
  return out;
}

std::optional<Request> Request::decode(std::string_view data) {
  rafthttp::Incoming in;
  in.add(rafthttp::contentOf(data));
  const auto id = in.number();
  if (!id) return std::nullopt;
  Request request{.id = *id};
  while (const auto hasValue = in.byte()) {
    const auto key = in.frame();
    if (!key || *hasValue > 1) return std::nullopt;
    Change& change = request.changes.emplace_back(Change{.key = std::string(*key)});
    if (*hasValue == 0) continue;
    const auto value = in.frame();
    if (!value) return std::nullopt;  // a truncated value is not a deletion
    change.value = *value;
  }
  return request;
}

std::optional<std::string> Store::get(const std::string& key) const {
  const csp::MutexLock lock(lock_);
  const auto found = values_.find(key);
  return found == values_.end() ? std::nullopt : std::optional(found->second);
}

std::vector<std::string> Store::keys(const std::string& prefix, const std::string& after,
                                     std::size_t maxKeys) const {
  std::vector<std::string> found;
  const csp::MutexLock lock(lock_);
  const bool isFirst = after.empty() || after < prefix;
  auto at = isFirst ? values_.lower_bound(prefix) : values_.upper_bound(after);
  for (; at != values_.end() && found.size() < maxKeys; ++at) {
    if (!at->first.starts_with(prefix)) break;
    found.push_back(at->first);
  }
  return found;
}

Store::Size Store::size() const {
  const csp::MutexLock lock(lock_);
  return {.keys = values_.size(), .bytes = bytes_};
}

void Store::apply(const raftpb::Entry& entry) {
  RAFT_CHECK(rafthttp::formatOf(entry.data.view()) <= newestFormat(),
             "a member stops before it takes what it can't read: see "
             "server/storage/formats.hpp");
  auto request = Request::decode(entry.data);
  if (!request) return;  // a format mark, or a witness's name
  {
    const csp::MutexLock lock(lock_);
    for (auto& [key, value] : request->changes) set(key, std::move(value));
  }
  applied.trigger(request->id);
}

// The store's hash is the sum of its pairs' hashes. Addition is commutative and
// reversible, so equal contents have equal hashes, whatever their history.
void Store::set(const std::string& key, std::optional<std::string> value) {
  const auto at = values_.lower_bound(key);
  const bool isThere = at != values_.end() && at->first == key;
  if (isThere) {
    hash_ -= hashOf(key, at->second);
    bytes_ -= key.size() + at->second.size();
  }
  if (value) {
    hash_ += hashOf(key, *value);
    bytes_ += key.size() + value->size();
    values_.insert_or_assign(at, key, *std::move(value));
  } else if (isThere) {
    values_.erase(at);
  }
}

std::optional<std::uint64_t> Store::stateHash() const {
  const csp::MutexLock lock(lock_);
  return hash_;
}

std::string Store::save() const {
  const csp::MutexLock lock(lock_);
  std::size_t size = 0;
  for (const auto& [key, value] : values_) size += 16 + key.size() + value.size();
  std::string out;
  out.reserve(size);  // avoids copying a large state repeatedly
  for (const auto& [key, value] : values_) {
    rafthttp::putFrame(out, key);
    rafthttp::putFrame(out, value);
  }
  return out;
}

void Store::restore(std::string_view state) {
  rafthttp::Incoming in;
  in.add(state);
  const csp::MutexLock lock(lock_);
  values_.clear();
  hash_ = 0;
  bytes_ = 0;
  while (const auto key = in.frame()) {
    const auto value = in.frame();
    RAFT_CHECK(value, "in a state, each key has a value behind it");
    set(std::string(*key), std::string(*value));
    in.begin();  // the size limit applies to each pair
  }
  RAFT_CHECK(in.rest().empty(), "a state ends with a value, and is whole");
}

}  // namespace kv
