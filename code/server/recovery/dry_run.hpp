// DryRunDirectory: lets code that repairs a directory run without changing anything.
//
// Tested by server/recovery/recovery_test.cpp.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "fs/directory.hpp"

namespace server {

/// Reads from another directory, which must outlive it, and discards every change.
class DryRunDirectory final : public fs::Directory {
 public:
  /// The file `shortened` appears to end after `bytes`, as if its torn tail had been cut.
  explicit DryRunDirectory(fs::Directory& directory, std::string shortened = {},
                           std::uint64_t bytes = 0)
      : directory_(directory), shortened_(std::move(shortened)), bytes_(bytes) {}

  base::Result<std::vector<std::string>> names() const override;
  base::Result<fs::FilePtr> open(const std::string& name) override;
  base::Result<fs::FilePtr> create(const std::string& name) override;
  base::Error rename(const std::string& from, const std::string& to) override;
  base::Error remove(const std::string& name) override;
  base::Error sync() override { return {}; }

  std::vector<std::string> renamed;  ///< The files that a real run would have renamed.
  std::vector<std::string> removed;  ///< The files that a real run would have removed.

 private:
  fs::Directory& directory_;
  std::string shortened_;
  std::uint64_t bytes_;
};

}  // namespace server
