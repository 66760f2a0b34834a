// The layout of --help. Tested by raftdaemon/help_test.cpp.
//
// tools/package/manual.cmake relies on the layout: a heading ends with a colon, a flag or
// command is indented by two spaces, and its description by six.
#pragma once

#include <cstddef>
#include <sstream>
#include <string>
#include <string_view>

#include "base/text.hpp"

namespace raftdaemon {

/// The number of spaces before the description of a flag or a command.
inline constexpr std::size_t kDescriptionIndent = 6;

/// Breaks a paragraph into indented lines.
inline std::string wrap(std::string_view paragraph, std::size_t indent) {
  constexpr std::size_t kMaxColumns = 80;
  std::istringstream words{std::string(paragraph)};
  std::string out;
  std::string line;
  for (std::string word; words >> word;) {
    if (!line.empty() && line.size() + 1 + word.size() > kMaxColumns) {
      out += line + "\n";
      line.clear();
    }
    line += std::string(line.empty() ? indent : 1, ' ') + word;
  }
  return out + line + "\n";
}

/// Returns a flag or a command with its description.
inline std::string item(std::string_view term, std::string_view description) {
  return base::text("  ", term, "\n", wrap(description, kDescriptionIndent));
}

}  // namespace raftdaemon
