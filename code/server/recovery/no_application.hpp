// NoApplication: lets a Member read its log without building the state machine.
//
// Tested by server/recovery/force_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "server/storage/application.hpp"

namespace server {

/// An Application that discards every entry and every snapshot.
class NoApplication final : public Application {
 public:
  void apply(const raftpb::Entry& /*entry*/) override {}
  std::string save() const override { return {}; }
  void restore(std::string_view /*state*/) override {}
  base::Error restoreFile(const fs::File& /*state*/) override { return {}; }
};

}  // namespace server
