// Retold: replays a schedule and records its trace, for a sequence diagram.
//
// Besides the channels' events, the trace has a note for each preemption: a thread is
// interrupted, or the clock advances although a thread could run.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <string>

#include "explore/order.hpp"
#include "explore/recorder.hpp"

namespace explore {

/// The chooser of one run, and its trace. The trace outlives the run.
class Retold final : public Chooser, public Recorder {
 public:
  Retold(std::string title, const std::string& order);

  int choose(const Fork& fork) override;
  void on(const csp::Event& event) override;

  /// Adds the last line of the failure's message to the trace, as a note.
  void ends(const std::string& failure);

 private:
  Replay order_;
};

}  // namespace explore
