// Makes a node's text safe to show. A node may write any bytes, including the control
// sequences that move a terminal's cursor. Tested by driver/text_test.cpp.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace raftcheck {

/// Returns `text` as one line of valid UTF-8. Control characters, characters that change
/// the direction of text, byte order marks and invalid bytes appear as \xNN.
std::string printable(std::string_view text);

/// Returns at most `maxBytes` of `text`, cut between characters, and "..." if it was cut.
std::string shortened(std::string_view text, std::size_t maxBytes);

/// Returns the last `count` lines of `text` that are not blank.
std::vector<std::string> lastLines(std::string_view text, std::size_t count);

/// Returns the words as a POSIX shell would need them typed.
std::string shellWords(const std::vector<std::string>& words);

/// Returns a number with commas, such as "10,000".
std::string withCommas(std::size_t number);

}  // namespace raftcheck
