#include "raftcheck/core/chain.hpp"

#include <algorithm>
#include <optional>

namespace raftcheck::core {
namespace {

// A record may shrink by a few bytes when a vote is cleared or a number changes.
constexpr std::size_t kMinCompactedBytes = 12;

struct ChainEnd {
  std::optional<std::int64_t> value = {};  // The last value that a client has observed.
  bool isCertain = true;                   // No later link may have taken effect.
};

ChainEnd endOfChain(const World& world) {
  ChainEnd end;
  for (const Call& call : world.clients().calls()) {
    if (call.request.key != kChainKey) continue;
    const bool isRead = call.request.type == Request::Type::Read;
    if (call.result == Call::Result::Ok) {
      end = {isRead ? call.value : call.request.value};
    } else if (!isRead) {
      end.isCertain = false;
    }
  }
  return end;
}

}  // namespace

int sendLinks(Script& script, int node, int count) {
  std::optional<std::int64_t> value = endOfChain(script.world()).value;
  int call = -1;
  for (int i = 0; i < count; ++i) {
    Request link = script.newWrite(kChainKey);
    if (value) link = {Request::Type::Cas, kChainKey, link.value, *value};
    value = link.value;
    if (i > 0) script.hold();
    call = script.request(node, link);
    if (script.wasRefused(call)) break;
  }
  return call;
}

int commitLinks(Script& script, int node, NodeSet group, int count, int burst) {
  const World& world = script.world();
  for (int sent = 0, failures = 0; sent < count && failures < 2;) {
    const std::size_t before = world.durableBytes(node);
    if (!endOfChain(world).isCertain) script.serve(node, {.key = kChainKey}, group);
    const int links = std::min(burst, count - sent);
    if (!script.finish(sendLinks(script, node, links), node, group)) ++failures;
    sent += links;
    if (world.durableBytes(node) + kMinCompactedBytes <= before) return sent;
    if (!script.leads(node)) break;
  }
  return 0;
}

}  // namespace raftcheck::core
