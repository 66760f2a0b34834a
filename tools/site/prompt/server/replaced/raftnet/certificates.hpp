// The page has no TLS, so no certificate can be opened.
#pragma once

namespace raftnet {

struct Certificates {
  static bool open(const auto& /*files*/) { return false; }
};

}  // namespace raftnet
