// Tells a recorded run as a list of events. Tested by report_test.cpp.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "raftcheck/core/recording.hpp"

namespace raftcheck::core {

/// One numbered item of a story. It covers the steps since the previous item.
struct StoryItem {
  enum class Kind {
    Event,    ///< The last step is the event; any earlier ones are idle ticks or starts.
    Summary,  ///< It stands for too many steps to show.
    Ending,   ///< It announces that faults stop.
  };

  std::string text = {};
  std::size_t endStep = 0;  ///< One past the item's last step.
  Kind kind = Kind::Event;
};

/// Returns the story. The nodes' first starts belong to the first item.
std::vector<StoryItem> tell(const Recording& recording);

/// Returns the usual causes of the recording's failure, starting with those that its
/// events suggest.
std::string adviceFor(const Recording& recording);

}  // namespace raftcheck::core
