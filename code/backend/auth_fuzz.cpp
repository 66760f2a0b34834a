// Loads arbitrary rows as an auth store, and applies arbitrary requests of the Auth
// service. Checks that a rejected request changes nothing, that root cannot be locked
// out, and that every store can be saved and loaded again.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "apply/apply.hpp"
#include "backend/auth_schema.hpp"
#include "base/check.hpp"
#include "etcdserverpb/codec.hpp"

namespace {

namespace pb = etcdserverpb;
using Buckets = std::map<std::string, backend::Rows>;

void checkRoundTrip(const auth::Store& store) {
  Buckets first, second;
  backend::writeAuthStore(store, first);
  Buckets copy = first;
  const auto loaded = backend::takeAuthStore(copy);
  RAFT_CHECK(loaded, "a saved store can be loaded");
  backend::writeAuthStore(*loaded, second);
  RAFT_CHECK(first == second, "a loaded store has the same rows");
}

void loadAsRows(const std::string& bytes) {
  for (Buckets buckets :
       {Buckets{{"auth", {{"authRevision", bytes}}}},
        Buckets{{"authUsers", {{"a", bytes}}}}, Buckets{{"authRoles", {{"a", bytes}}}}}) {
    if (const auto store = backend::takeAuthStore(buckets)) checkRoundTrip(*store);
  }
}

// The first byte selects the user and the kind of request, and the rest is its message.
pb::InternalRaftRequest requestOf(std::string_view bytes, std::uint64_t revision) {
  const auto selector = static_cast<unsigned char>(bytes.front());
  pb::InternalRaftRequest request{.header = {0, selector < 128 ? "root" : "a", revision}};
  unsigned kind = 0;
  const auto decode = [&](int /*number*/, const char* /*name*/, auto member) {
    if (kind++ != selector % 32) return;
    if (pb::Decoder({}).fields(bytes.substr(1), member.emplace())) request.auth = {};
  };
  pb::authRequestFields(request.auth, decode);
  return request;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::string_view rest(reinterpret_cast<const char*>(data), size);
  loadAsRows(std::string(rest));
  apply::State state;
  state.auth = std::make_shared<const auth::Store>(
      auth::Records{.enabled = true,
                    .users = {{"a", "", {"a"}}, {"root", "", {"root"}}},
                    .roles = {{"a"}}});
  const auto hash = [](std::string_view password) { return std::string(password); };
  for (raftpb::Index index = 1; !rest.empty(); ++index) {
    const std::string_view bytes = rest.substr(0, rest.find('\xfe'));
    rest.remove_prefix(std::min(bytes.size() + 1, rest.size()));
    if (bytes.empty()) continue;
    const auto before = state.auth;
    const auto applied = apply::applyDecoded(
        state, {.index = index}, requestOf(bytes, before->revision()), hash, {});
    RAFT_CHECK(!applied->outcome.refusal || state.auth == before,
               "a rejected request changes nothing");
    RAFT_CHECK(!state.auth->checkAdmin({"root"}), "root can always manage the store");
  }
  checkRoundTrip(*state.auth);
  return 0;
}
