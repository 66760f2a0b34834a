// Speaks raftcheck's protocol for a reader's node, without input, output or exceptions.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace evening {

class ProtocolNode {
 public:
  virtual ~ProtocolNode() = default;

  // Handles one line from raftcheck. Returns the node's lines, the last of which is
  // `done`.
  virtual std::vector<std::string> step(std::string_view line) = 0;
};

// Creates a node that declares `reset` and these features, such as "persistence".
std::unique_ptr<ProtocolNode> newProtocolNode(std::vector<std::string> features);

}  // namespace evening
