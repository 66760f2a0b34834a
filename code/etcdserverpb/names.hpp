// The names of enumerators, for JSON and for human-readable messages.
//
// Tested by etcdserver/gateway/gateway_test.cpp.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "etcdserverpb/alarm.hpp"
#if STAGE >= AUTH
#include "etcdserverpb/authpb.hpp"
#endif
#include "etcdserverpb/txn.hpp"
#if STAGE >= WATCH
#include "etcdserverpb/watch.hpp"
#endif

namespace etcdserverpb {

/// Returns the names of all enumerators of `Enum`, indexed by value.
template <class Enum>
std::vector<std::string_view> namesOf() {
  if constexpr (std::same_as<Enum, SortOrder>) {
    return {"NONE", "ASCEND", "DESCEND"};
  } else if constexpr (std::same_as<Enum, SortTarget>) {
    return {"KEY", "VERSION", "CREATE", "MOD", "VALUE"};
  } else if constexpr (std::same_as<Enum, CompareResult>) {
    return {"EQUAL", "GREATER", "LESS", "NOT_EQUAL"};
  } else if constexpr (std::same_as<Enum, CompareTarget>) {
    return {"VERSION", "CREATE", "MOD", "VALUE", "LEASE"};
  } else if constexpr (std::same_as<Enum, AlarmAction>) {
    return {"GET", "ACTIVATE", "DEACTIVATE"};
  } else {
    static_assert(std::same_as<Enum, AlarmType>);
    return {"NONE", "NOSPACE", "CORRUPT"};
  }
}

#if STAGE >= WATCH
/// Returns the names of the event types.
template <>
inline std::vector<std::string_view> namesOf<EventType>() {
  return {"PUT", "DELETE"};
}

/// Returns the names of the watch filters.
template <>
inline std::vector<std::string_view> namesOf<FilterType>() {
  return {"NOPUT", "NODELETE"};
}

#endif
#if STAGE >= AUTH
/// Returns the names of the permission types.
template <>
inline std::vector<std::string_view> namesOf<PermissionType>() {
  return {"READ", "WRITE", "READWRITE"};
}

#endif
/// Returns the name of an enumerator, or its number if it has no name.
template <class Enum>
std::string nameOf(Enum value) {
  const auto names = namesOf<Enum>();
  const auto at = static_cast<std::size_t>(value);
  return at < names.size() ? std::string(names[at])
                           : std::to_string(static_cast<int>(value));
}

}  // namespace etcdserverpb
