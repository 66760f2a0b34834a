// Quotes paths in the commands that error messages suggest.
//
// Tested by server/recovery/recovery_test.cpp.
#pragma once

#include <algorithm>
#include <cctype>
#include <string>
#include <string_view>

namespace server {

/// Returns `word` in a form that a POSIX shell reads as one argument.
inline std::string shellQuote(std::string_view word) {
  const auto isPlain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("/._-").find(c) != std::string_view::npos;
  };
  if (!word.empty() && std::ranges::all_of(word, isPlain)) return std::string(word);
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

}  // namespace server
