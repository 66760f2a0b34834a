// Formats the values on a node's channels as labels for a diagram.
#pragma once

#include <string>
#include <vector>

#include "node/node.hpp"
#include "scene.hpp"

namespace scenes {

/// Describes entries, as in "entry 2 color=blue, 3 (empty)".
inline std::string describe(const std::vector<raftpb::Entry>& entries) {
  std::string text;
  for (const auto& e : entries) {
    text += (text.empty() ? "entry " : ", ") + std::to_string(e.index) + " ";
    text += e.data.empty() ? "(empty)" : std::string(e.data);
  }
  return text;
}

/// Returns the error's message, or "nil" if there is no error.
inline std::string describe(base::Error verdict) {
  return verdict ? verdict.message() : "nil";
}

/// Gives the recorder short labels for proposals, messages and errors.
inline void describeTheNode(Recorder& recorder) {
  recorder.describe<node::Proposal>([](const node::Proposal& p) {
    return "MsgProp " + std::string(p.message.entries[0].data);
  });
  recorder.describe<raftpb::Message>(
      [](const raftpb::Message& m) { return std::string(raftpb::name(m.type)); });
  recorder.describe<base::Error>([](base::Error verdict) { return describe(verdict); });
}

/// Lists the channels that stepWithWaitOption uses: propc, recvc, result and done.
inline void listTheFrontDoor(Recorder& recorder, const node::Doors& doors) {
  recorder.channel(doors.propc);
  recorder.channel(doors.recvc);
  recorder.channel(csp::Channel<base::Error>::make(1, "result"));
  recorder.channel(doors.done);
}

}  // namespace scenes
