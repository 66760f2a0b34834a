// Shortens a node's JSON for people to read. Tested by report_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "raftcheck/core/json.hpp"

namespace raftcheck::core {

/// Returns whether stories and pages omit the field or record with this name.
inline bool isOpaque(std::string_view name) {
  return name.starts_with('_');
}

/// Returns compact JSON without its opaque fields.
std::string withoutOpaqueFields(std::string_view json);

/// Returns an object for one line of a story, without quotation marks, opaque fields and
/// the field `omitted`. Long values are cut first, so that they hide no later field.
std::string abridged(const Json& object, std::string_view omitted = {});

/// Returns a message's type and its abridged fields, such as "vote {term:1}".
std::string describeMessage(std::string_view type, std::string_view body);

}  // namespace raftcheck::core
