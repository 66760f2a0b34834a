// The text of --help and --version. The manual pages are generated from the same text.
//
// etcd: server/etcdmain/help.go. Tested by raftdaemon/help_test.cpp.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "raftdaemon/program_kind.hpp"

namespace raftdaemon {

/// The release of these programs. The build reads the version of the packages from here.
inline constexpr std::string_view kRelease = "1.10.0";

/// Returns the parser's default for a flag, given without dashes. The text is empty if
/// the default depends on other flags, and absent if the program lacks the flag.
using DefaultOf = std::function<std::optional<std::string>(std::string_view flag)>;

/// Returns the output of --help for `program`, which was invoked as `name`.
std::string helpText(Program program, const std::string& name,
                     const DefaultOf& defaultOf);

/// Returns the output of --version. As in etcd, the third word is the etcd version.
std::string versionText(const std::string& name);

/// Returns the log line that names the release and the data directory at a start.
std::string startLine(const std::string& dataDir);
#if STAGE >= AUTH

/// Breaks a paragraph into lines with the given indentation.
using WrapLines = std::string (*)(std::string_view paragraph, std::size_t indent);

/// Returns the section of raftetcd's --help about authentication.
std::string authHelpText(WrapLines wrapLines);
#endif

}  // namespace raftdaemon
