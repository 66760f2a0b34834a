// Builds the peers of a server::Versions in tests.
#pragma once

#include "server/version/versions.hpp"

namespace server::test {

inline KnownPeer running(PeerProgram program, int minor = 6, int patch = 0) {
  return {.reported = PeerVersion{program, {{3, minor}, patch}}};
}

inline KnownPeer etcd(int minor, int patch = 99) {
  return running(PeerProgram::Etcd, minor, patch);
}

inline const KnownPeer kUpdated = running(PeerProgram::Raftetcd);
inline const KnownPeer kFirstRelease = running(PeerProgram::FirstRaftetcd);
inline const KnownPeer kDown = {.hasStarted = true};  // since this member's start
inline const KnownPeer kNeverStarted = {.hasStarted = false};

}  // namespace server::test
