// Tested by fs/replace_test.cpp.
#include "fs/replace.hpp"

#include <tuple>

namespace fs {

Error replaceFile(Directory& directory, const std::string& name, std::string_view bytes) {
  const std::string draft = name + ".tmp";
  std::ignore = directory.remove(draft);  // a crash may have left one
  const Result<FilePtr> file = directory.create(draft);
  if (!file) return file.error();
  if (const Error error = (*file)->write(0, bytes)) return error;
  if (const Error error = (*file)->sync()) return error;  // durable before the rename
  if (const Error error = directory.rename(draft, name)) return error;
  return directory.sync();
}

}  // namespace fs
