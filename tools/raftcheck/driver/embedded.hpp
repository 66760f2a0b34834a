// The files that are compiled into the program: the help, the failure page, the
// starters and golab/. embed.cmake generates the definition.
#pragma once

#include <map>
#include <string_view>

namespace raftcheck {

/// Returns the contents of the files, by their paths below tools/raftcheck.
const std::map<std::string_view, std::string_view>& embeddedFiles();

}  // namespace raftcheck
