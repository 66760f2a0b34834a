// Passwords: bcrypt hashes in the form that etcd stores.
//
// bcrypt is slow on purpose, about 60 ms at the default cost, so that a stolen hash is
// expensive to attack. Call these functions only on a worker that may block.
//
// The library is libcrypt. etcd: server/auth/store.go. Tested by
// etcdserver/tokens/tokens_test.cpp.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace etcdserver {

/// Returns a hash of `password` with a random salt. `cost` is from 4 to 31. Returns
/// nullopt if the password contains a NUL byte or has more than 72 bytes.
std::optional<std::string> hashPassword(std::string_view password, unsigned cost);

/// Returns whether `hash` is a bcrypt hash of `password`. A password that contains a NUL
/// byte matches no hash.
bool matchesPassword(const std::string& hash, std::string_view password);

}  // namespace etcdserver
