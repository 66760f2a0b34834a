// Tested by raftdaemon/permissions_test.cpp.
#include "raftdaemon/permissions.hpp"

#include <unistd.h>

#include <filesystem>
#include <system_error>

#include "base/text.hpp"
#include "raftdaemon/fatal.hpp"
#include "server/recovery/shell_quote.hpp"

namespace raftdaemon {

std::string remedyForFilesIn(const std::string& path, base::Error why,
                             const std::string& otherwise) {
  if (why != std::errc::permission_denied) return remedyFor(why, otherwise);
  std::error_code ignored;
  for (const auto& each : std::filesystem::directory_iterator(path, ignored)) {
    if (!each.is_regular_file(ignored)) continue;  // `lost+found` belongs to root
    if (::euidaccess(each.path().c_str(), R_OK | W_OK) == 0) continue;
    const std::string all = server::shellQuote(path + "/");
    return base::text("this user cannot open files such as ", each.path().string(),
                      "; if the directory is this member's, run `chown -R ", ::geteuid(),
                      " ", all, " && chmod -R u+rw ", all, "` as root");
  }
  return remedyFor(why, otherwise);
}

}  // namespace raftdaemon
