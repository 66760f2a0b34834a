// Returns all message types, for tests that check a property of each.
#pragma once

#include <vector>

#include "raftpb/message.hpp"

namespace raft::test {

inline std::vector<raftpb::MessageType> everyType() {
  std::vector<raftpb::MessageType> types;
  for (int number = 0; number < 24; ++number) {
    types.push_back(static_cast<raftpb::MessageType>(number));
  }
  return types;
}

}  // namespace raft::test
