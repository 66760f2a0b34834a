// Tested by apply/old_rules_test.cpp.
#include "apply/etcd_limits.hpp"

#include <string>
#include <utility>
#include <variant>

#include "etcdserverpb/codec.hpp"

namespace apply {
namespace {

namespace pb = etcdserverpb;

struct Outline : pb::InternalRaftRequest {
  static void fields(auto& m, auto field) {
    field(9, "lease_revoke", pb::oneOf<pb::LeaseRevokeRequest>(m.request));
    field(10, "alarm", pb::oneOf<pb::AlarmRequest>(m.request));
    field(100, "header", m.header);
    pb::authRequestFields(m.auth, field);
  }
};

}  // namespace

base::Error checkNameForEtcd(std::string_view name) {
  if (name.size() > kMaxNameBytes) return pb::Errc::NameTooLong;
  return raftpb::isUtf8(name) ? base::Error() : pb::Errc::InvalidUtf8;
}

// The decoder examines every string, so no list of fields has to be maintained here.
base::Error checkStringsForEtcd(const pb::InternalRaftRequest& entry) {
  const Outline strings{{.header = entry.header, .auth = entry.auth}};
  if (const auto error = pb::unmarshal<Outline>(pb::marshal(strings)).error())
    return error;
  if (const auto* r = std::get_if<pb::AuthUserAddRequest>(&entry.auth)) {
    return checkNameForEtcd(r->name);
  }
  const auto* r = std::get_if<pb::AuthRoleAddRequest>(&entry.auth);
  return r != nullptr ? checkNameForEtcd(r->name) : base::Error();
}

pb::InternalRaftRequest outlineOf(std::string_view entry) {
  auto outline =
      pb::unmarshal<Outline>(entry, {.isLenientInside = true, .allowsInvalidUtf8 = true});
  if (!outline) return {};
  return std::move(static_cast<pb::InternalRaftRequest&>(*outline));
}

}  // namespace apply
