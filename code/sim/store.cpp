// Tested by sim/process_test.cpp.
#include "sim/store.hpp"

#include "etcdserverpb/codec.hpp"

namespace sim {

namespace pb = etcdserverpb;

server::Application& Store::application() {
  if (isEtcds_) return etcds_;
  return ours_;
}

// Alternates between all request types and formats that can write a key.
std::string Store::entryOf(std::uint64_t number, const std::string& key,
                           const std::string& value, unsigned newestFormat) const {
  if (!isEtcds_) {
    const kv::Request request{.id = number, .changes = {{.key = key, .value = value}}};
    return request.encode(1 + static_cast<unsigned>(number) % newestFormat);
  }
  const pb::PutRequest put{.key = key, .value = value};
  const pb::TxnRequest txn{
      {{.key = key}}, {{put}}, {{pb::RangeRequest{.key = key}}, {put}}};
  return pb::marshal(pb::InternalRaftRequest{
      .header = {.id = number}, .request = number % 2 == 0 ? pb::Request(put) : txn});
}

std::optional<std::string> Store::chore(std::uint64_t number) {
  if (!isEtcds_ || number % 11 != 0) return std::nullopt;
  const auto now = etcds_.read([](const auto& state) { return state.kv.currentRev(); });
  return pb::marshal(pb::InternalRaftRequest{.request = pb::CompactionRequest{now}});
}

std::function<bool()> Store::waitFor(std::uint64_t number) {
  const auto hasCome = [](auto channel) -> std::function<bool()> {
    return [channel] { return channel.size() > 0; };
  };
  return isEtcds_ ? hasCome(etcds_.applied.add(number))
                  : hasCome(ours_.applied.add(number));
}

std::optional<std::string> Store::get(const std::string& key) {
  if (!isEtcds_) return ours_.get(key);
  const auto found =
      *etcds_.read([&](const auto& state) { return state.kv.range({key}); });
  if (found.empty()) return std::nullopt;
  return std::string(found.front().value);
}

std::optional<std::uint64_t> Store::stateHash() const {
  return isEtcds_ ? etcds_.stateHash() : ours_.stateHash();
}

}  // namespace sim
