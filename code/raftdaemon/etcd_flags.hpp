// Helpers for command lines that were written for etcd.
//
// Go accepts a flag with one dash or two, and etcd also reads each flag from the
// environment. raftdaemon/flag_table.hpp says what happens to the flags that we do not
// implement.
//
// etcd: pkg/flags/flag.go and server/etcdmain/help.go. Tested by
// raftdaemon/flags_test.cpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftdaemon {

/// Returns the arguments after the program's name, with two dashes before each long flag.
std::vector<std::string> withTwoDashes(int argc, char** argv);

/// Returns the environment variable of a flag: ETCD_DATA_DIR for "data-dir".
std::string environmentName(std::string_view flag);

/// Returns the remedy for a rejected flag such as "--wal-dir=x", or else an empty text.
std::string_view remedyForFlag(std::string_view flag);

/// Returns whether `value` is one of the items of `list`, which are separated by "|".
bool isListed(std::string_view value, std::string_view list);

/// Parses one of Go's twelve spellings of a boolean value, such as "true", "F" or "1".
std::optional<bool> booleanIn(std::string_view text);

/// Parses an integer in Go's syntax, such as "-5", "1_000", "0x1F", "0b11", or the octal
/// "010" and "0o10". A number beyond the result's range becomes the nearest one in it.
std::optional<std::int64_t> integerIn(std::string_view text);

/// Returns `url` as Go prints it: with its scheme in lower case, and no leading blanks.
std::string withPlainScheme(std::string url);

/// Returns `text` with "?" for each control character, so that it fits on one log line.
std::string printable(std::string_view text);

/// Splits a comma-separated list of URLs.
std::vector<std::string> urlsIn(const std::string& list);

/// Removes empty items, and white space around the items, from a comma-separated list.
std::string withoutBlanks(const std::string& list);

/// Returns why a comma-separated list of URLs is invalid, or an empty text if it is
/// valid.
std::string urlListError(const std::string& list);

#if STAGE >= WATCH
/// Converts a Go duration such as "1m30s" or "0.5s" to milliseconds, at most `maxYears`.
/// Only a zero duration gives 0. Returns nothing if the text is malformed or negative.
std::optional<std::int64_t> millisIn(std::string_view text, int maxYears = 1);

/// Returns whether `text` is a Go duration below zero.
inline bool isNegativeDuration(std::string_view text) {
  return text.starts_with('-') && millisIn(text.substr(1)) > 0;
}

#endif
}  // namespace raftdaemon
