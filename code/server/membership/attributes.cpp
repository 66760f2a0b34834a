// Encodes etcd's requests field by field. Tested by
// server/membership/attributes_test.cpp.
#include "server/membership/attributes.hpp"

#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "raft/status.hpp"
#include "rafthttp/version.hpp"
#include "raftpb/wire.hpp"
#include "server/membership/json_text.hpp"

namespace server {
namespace {

using raftpb::WireType;

std::string field(std::uint32_t number, std::uint64_t value) {
  raftpb::Writer out(raftpb::tagSize(number) + raftpb::varintSize(value));
  out.tag(number, WireType::Varint);
  out.varint(value);
  return out.take();
}

std::string field(std::uint32_t number, std::string_view bytes) {
  raftpb::Writer out(raftpb::tagSize(number) + raftpb::varintSize(bytes.size()) +
                     bytes.size());
  out.tag(number, WireType::Bytes);
  out.bytes(bytes);
  return out.take();
}

}  // namespace

std::string attributesOf(const MemberInfo& member, std::uint64_t request,
                         std::string_view version) {
  const auto known = rafthttp::versionOf(version);
  if (known && *known < rafthttp::Version{.major = 3, .minor = 5}) {  // a v2 Request
    const nlohmann::json file = {{"name", member.name},
                                 {"clientURLs", member.clientUrls}};
    return field(1, request) + field(2, "PUT") +
           field(3, base::text("/0/members/", raft::hex(member.id), "/attributes")) +
           field(4, jsonText(file));
  }
  std::string attributes = field(1, member.name);
  for (const std::string& url : member.clientUrls) attributes += field(2, url);
  constexpr std::uint32_t kClusterMemberAttrSet = 1301;  // InternalRaftRequest field
  return field(1, request) +
         field(kClusterMemberAttrSet, field(1, member.id) + field(2, attributes));
}

}  // namespace server
