// The interface between raftcheck's core and the nodes that it tests.
//
// The core has no threads, clock or I/O. Its caller supplies the nodes, either as child
// processes behind pipes or as objects in the same process. In one step, the core calls
// `write` once, then `read` until it has the line `done`, and then `finishStep`. The core
// parses and validates every line, so an implementation needs no JSON parser.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace raftcheck {

inline constexpr int kMaxNodes = 5;
/// The limits on a node's output. The core enforces all three. A `Node` that reads from a
/// pipe may return a longer line cut off after kMaxLineBytes + 1 bytes.
inline constexpr std::size_t kMaxLineBytes = std::size_t{4} << 20U;
inline constexpr std::size_t kMaxStepBytes = std::size_t{16} << 20U;
inline constexpr std::size_t kMaxStepLines = 10'000;

enum class Rule;

/// One line of a node's output, or the reason why there is none.
struct Reading {
  std::string line = {};  ///< The line without its newline.
  /// Empty if there is a line. Otherwise it continues a sentence that starts with the
  /// node's name, and gives the remedy: "exited with status 1; see what it printed".
  std::string accident = {};
  /// Whether the accident is cheap to repeat, as an exit is and a hang is not. The core
  /// then shrinks the run that led to it.
  bool isRepeatable = false;
  /// The rule that the accident breaks. By default, a repeatable accident is a crash, and
  /// any other is a protocol error.
  std::optional<Rule> rule = {};
};

/// What a node produced in a step besides the lines that the core has read.
struct Leftovers {
  std::string printed = {};  ///< Standard error, which the implementation may truncate.
  std::string unread = {};   ///< Output that followed `done`, if any has arrived.
};

/// One member of the cluster under test.
class Node {
 public:
  virtual ~Node() = default;

  /// Discards the node's state; the next input is `init`. If `mayReset` is true, a
  /// process that finished its last step without an accident may be kept.
  virtual void start(bool mayReset) = 0;
  /// Gives the node one input line, which has no newline.
  virtual void write(std::string_view line) = 0;
  /// Returns the next line of output, waiting for it if necessary.
  virtual Reading read() = 0;
  /// Ends the step, also after an accident or a protocol error. `printed` is used only if
  /// `isRecorded` is true; otherwise the implementation may discard standard error.
  virtual Leftovers finishStep(bool isRecorded) = 0;
};

/// The nodes that one thread tests. The core uses them for one run at a time.
class Cluster {
 public:
  virtual ~Cluster() = default;

  /// Returns the node named "n<index>", where `index` is below kMaxNodes.
  virtual Node& node(int index) = 0;
};

}  // namespace raftcheck
