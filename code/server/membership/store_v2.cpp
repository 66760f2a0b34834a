// Converts etcd's v2 store to a member list. Tested by
// server/membership/store_v2_test.cpp.
#include "server/membership/store_v2.hpp"

#include <nlohmann/json.hpp>

#include "rafthttp/ids.hpp"

namespace server {
namespace {

using nlohmann::json;

// Returns the field `name`, or an empty object if it is missing or null.
json find(const json& in, const std::string& name) {
  const auto found = in.is_object() ? in.find(name) : in.end();
  return found == in.end() || found->is_null() ? json::object() : *found;
}

json childrenOf(const json& folder) {
  return find(folder, "Children");
}

// A member's attributes are split over two keys in a directory named after its ID.
json memberOf(const std::string& id, const json& folder) {
  json member = {{"id", rafthttp::idFromString(id).value_or(0)}};
  for (const char* const file : {"raftAttributes", "attributes"}) {
    const json text = find(find(childrenOf(folder), file), "Value");
    if (!text.is_string()) continue;  // the member has not published its name yet
    const json said = json::parse(text.get<std::string>(), nullptr, false);
    if (said.is_object()) member.update(said);
  }
  return member;
}

}  // namespace

std::string membersInStore(std::string_view state) {
  const json tree = json::parse(state, nullptr, false);
  if (!tree.is_object() || !tree.contains("Root")) return std::string(state);
  const json root = childrenOf(find(childrenOf(find(tree, "Root")), "0"));
  const json folders = childrenOf(find(root, "members"));
  const json gone = childrenOf(find(root, "removed_members"));

  json members = json::array();
  for (const auto& [id, folder] : folders.items())
    members.push_back(memberOf(id, folder));
  json removed = json::array();
  for (const auto& [id, unused] : gone.items()) {
    removed.push_back(rafthttp::idFromString(id).value_or(0));
  }
  return json{{"members", members}, {"removed", removed}}.dump();
}

}  // namespace server
