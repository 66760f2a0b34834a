// The page starts only members, and has no `snapshot restore` and no `convert`.
#pragma once

namespace etcdserver {

std::optional<int> runOfflineCommand(auto&&...) {
  return std::nullopt;
}

}  // namespace etcdserver
