// Interprets --auto-compaction-mode and --auto-compaction-retention.
//
// etcd: parseCompactionRetention in server/embed/etcd.go. Tested by
// etcdserver/services/auto_compactor_test.cpp.
#pragma once

#include <string>
#include <string_view>

#include "raftdaemon/flags.hpp"

namespace raftdaemon {

/// The result of reading the retention. Both texts are empty if there is nothing to say.
struct RetentionProblem {
  std::string error = {};    ///< Why the value is invalid.
  std::string warning = {};  ///< Why a valid value has no effect.
};

/// Sets Flags::autoCompactionMillis or Flags::autoCompactionRevisions. `mode` must be
/// "periodic" or "revision".
RetentionProblem setAutoCompaction(std::string_view mode, std::string_view retention,
                                   Flags& flags);

}  // namespace raftdaemon
