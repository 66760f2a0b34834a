// The three buckets that hold the auth store, with the same bytes as in etcd's database.
//
//   auth        authRevision: eight big-endian bytes
//               authEnabled: one byte, and absent until authentication is first enabled
//   authUsers   name -> User
//   authRoles   name -> Role
//
// etcd: server/storage/schema/auth.go. Tested by backend/auth_schema_test.cpp.
#pragma once

#include <map>
#include <string>

#include "auth/store.hpp"
#include "backend/database.hpp"

namespace backend {

/// Adds the rows of `store` to the three buckets.
void writeAuthStore(const auth::Store& store, std::map<std::string, Rows>& buckets);

/// Removes the rows of an auth store from `buckets` and returns the store, or returns
/// bolt::Errc::Damaged. A database without these rows has a store at revision 1.
Result<auth::Store> takeAuthStore(std::map<std::string, Rows>& buckets);

}  // namespace backend
