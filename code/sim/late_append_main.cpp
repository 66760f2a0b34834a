// late_append: prints the trace of the run in sim/late_append.hpp.
//
//   late_append           prints one line of JSON per event, for `./book traces`
//   late_append --brief   prints the same events as a table
#include <cstdio>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "sim/late_append.hpp"
#include "sim/trace_line.hpp"

namespace {

std::string brief(const sim::TraceLine& line) {
  const sim::TracedMessage& m = line.message;
  std::string out = base::text("node ", line.node, " log=", line.lastIndex,
                               " commit=", line.commit, " ", line.event);
  if (m.type.empty()) return out;
  out += base::text(" ", m.type, " ", m.from, "->", m.to);
  if (m.type.starts_with("MsgApp")) out += base::text(" index=", m.index);
  if (m.type == "MsgApp") out += base::text(" entries=", m.entries);
  return out;
}

}  // namespace

int main(int count, char** words) {
  const bool isBrief = count == 2 && std::string_view(words[1]) == "--brief";
  if (count > 1 && !isBrief) {
    std::fputs("usage: late_append [--brief]\n", stderr);
    return 2;
  }
  int number = 0;
  for (const std::string& line : sim::traceLateAppend()) {
    if (isBrief) {
      std::printf("%2d %s\n", ++number, brief(sim::parseTraceLine(line)).c_str());
    } else {
      std::puts(line.c_str());
    }
  }
  return 0;
}
