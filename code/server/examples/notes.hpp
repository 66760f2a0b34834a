// Notes: the smallest application. Each entry is a line, and the state is all lines.
//
// Tested by server/storage/member_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "server/storage/application.hpp"

namespace server {

/// A state machine that stores lines in commit order.
class Notes final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    lines_ += entry.data.view();
    lines_ += '\n';
  }
  std::string save() const override { return lines_; }
  void restore(std::string_view state) override { lines_ = state; }

 private:
  std::string lines_;
};

}  // namespace server
