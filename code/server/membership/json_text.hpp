// JSON can hold only UTF-8, but the names and URLs of a caller may be any bytes.
//
// Tested by server/membership/cluster_test.cpp.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "server/membership/cluster.hpp"

namespace server {

/// Returns `value` as text. Replaces bytes that are not UTF-8 with U+FFFD, as Go does,
/// whereas the library would throw.
template <class Json>
std::string jsonText(const Json& value) {
  return value.dump(-1, ' ', false, Json::error_handler_t::replace);
}

/// Returns whether all names and URLs are UTF-8, so that a log can store them unchanged.
inline bool hasOnlyUtf8(const std::vector<MemberInfo>& members) {
  return *membersIn(toJson(members)) == members;
}

}  // namespace server
