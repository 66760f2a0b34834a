// Shows the auth store to other threads, and reports its events to the member's tokens.
// Tested by backend/auth_test.cpp.
#include <memory>
#include <utility>

#include "apply/permissions.hpp"
#include "backend/backend.hpp"

namespace backend {

void Backend::setAuthHooks(auth::Hooks hooks) {
  const csp::MutexLock lock(lock_);
  authHooks_ = std::move(hooks);
}

std::shared_ptr<const auth::Store> Backend::authStore() const {
  const csp::MutexLock lock(keysLock_);
  return visibleAuth_;
}

Error Backend::checkLease(const auth::AuthInfo& info, std::int64_t id,
                          auth::Access access) const {
  const bool isAdmin = !authStore()->checkAdmin(info);
  if (isAdmin) return {};
  const csp::MutexLock lock(lock_);
  return apply::checkLease(contents_.state, info, id, access);
}

// The event comes first, so a thread that sees the new store also sees the event's effect
// on the tokens.
void Backend::publishAuth(std::shared_ptr<const auth::Store> store,
                          const std::optional<auth::Event>& event) {
  if (event && authHooks_.onEvent) authHooks_.onEvent(*event);
  const csp::MutexLock lock(keysLock_);
  visibleAuth_.swap(store);  // the old store is freed without keysLock_
}

}  // namespace backend
