// The log entry that holds a submitted command. Format 1 is
//
//   "embed.1 "   session (8 bytes)   sequence number (8 bytes)   command
//
// with big-endian numbers. A new format gets a new number in the mark.
//
// The session and the sequence number form the request ID. A replica draws a random
// session at each start, so neither a replayed entry nor another replica's entry matches
// a waiting request. server::RequestIds would depend on the clock for that.
//
// Tested by raftembed/entry_test.cpp and raftembed/entry_fuzz.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace raftembed {

/// A command with its request ID.
struct Entry {
  std::uint64_t session = 0;      ///< Identifies one run of the submitting replica.
  std::uint64_t sequence = 0;     ///< Identifies the command within that run.
  std::string_view command = {};  ///< The submitted bytes, which the Entry does not own.

  bool operator==(const Entry&) const = default;
};

/// Returns a random number from 1 to 2^63 - 1, for a session or a member ID.
std::uint64_t randomId();

std::string encode(const Entry& entry);  ///< Returns the bytes to propose.

/// Parses a log entry's data, into which the result points. Returns nothing if the data
/// is truncated or has another format.
std::optional<Entry> decode(std::string_view data);

}  // namespace raftembed
