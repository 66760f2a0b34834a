// TracedReplay: replays a schedule and records its trace, for a sequence diagram.
//
// Besides the channels' events, the trace has a note for each preemption: a thread is
// interrupted, or the clock advances although a thread could run.
//
// Tested by explore/explore_test.cpp.
#pragma once

#include <string>

#include "explore/recorder.hpp"
#include "explore/schedule.hpp"

namespace explore {

/// The chooser of one run, and its trace. The trace outlives the run.
class TracedReplay final : public Chooser, public Recorder {
 public:
  TracedReplay(std::string title, const std::string& schedule);

  int choose(const Decision& decision) override;
  void on(const csp::Event& event) override;

  /// Adds the last line of the failure's message to the trace, as a note.
  void noteFailure(const std::string& failure);

 private:
  Replay replay_;
};

}  // namespace explore
