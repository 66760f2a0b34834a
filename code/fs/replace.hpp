// replaceFile: atomically replaces the contents of a small file.
//
// Tested by fs/replace_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "fs/directory.hpp"

namespace fs {

/// Replaces the contents of the file `name` with `bytes`, or creates the file. A power
/// cut leaves either the complete old file or the complete new file; after a successful
/// return the new file is durable. A crash may leave the temporary file NAME.tmp, which
/// the next call removes.
Error replaceFile(Directory& directory, const std::string& name, std::string_view bytes);

}  // namespace fs
