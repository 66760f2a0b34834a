// Tested by raftdaemon/process_test.cpp and `./book test --only remedies`.
#include "raftdaemon/force.hpp"

#include "base/text.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/listen_urls.hpp"
#include "rafthttp/error.hpp"
#include "server/recovery/backup.hpp"
#include "server/recovery/force.hpp"
#include "server/recovery/recovery.hpp"
#include "server/storage/data_directory.hpp"

namespace raftdaemon {
namespace {

// Returns false if the directory has no data.
base::Result<bool> forceOrExit(const Flags& flags, fs::Directory& directory,
                               const server::Application& application,
                               const raft::Logger& logger) {
  if (!server::hasRaftState(directory)) return false;
  const auto id = server::memberIdOf(directory);
  const server::Options options{.peer = {.id = id ? *id : raft::kNone, .logger = logger},
                                .name = flags.name,
                                .limits = flags.limits,
                                .maxLearners = flags.maxLearners};
  const auto hasData =
      server::forceNewCluster(directory, options, application.newestFormat());
  if (hasData) return hasData;
  if (hasData.error() == rafthttp::Errc::MemberNotFound) {
    fail(base::text("cannot force a new cluster: the log in ", flags.dataDir,
                    " has removed this member, or has not added it yet, or an etcd has "
                    "updated it as a learner"),
         "use another member's directory, or run `snapshot restore` on this one");
  }
  const auto found =
      server::diagnose(directory, options.peer.id, flags.limits.segmentSize);
  if (found && found->damage) {
    failPermanently(describe(*found->damage, flags.dataDir),
                    server::remedyFor(directory, flags.dataDir));
  }
  return hasData;
}

}  // namespace

base::Error applyForceFlag(Flags& flags, fs::Directory& directory,
                           const server::Application& application,
                           const raft::Logger& logger) {
  if (!flags.forceNewCluster) return {};
  if (programOf(flags) == Program::Witness) {
    fail("cannot force a new cluster: a witness has no store",
         "pass --force-new-cluster to a member that has the data");
  }
  const auto identity = server::loadIdentity(directory);
  if (!identity && identity.error() != std::errc::no_such_file_or_directory) {
    return {};  // resolveIdentity reports the damaged file
  }
  const base::Result<bool> hasData = forceOrExit(flags, directory, application, logger);
  if (!hasData) return hasData.error();
  if (!*hasData) {
    logger(raft::Level::Warning,
           base::text("ignoring --force-new-cluster: ", flags.dataDir, " has no data"));
  } else if (identity) {  // without that file, only the flags provide the cluster ID
    flags.initialCluster = clusterOfOne(flags);
    flags.initialClusterState = "existing";
  }
  logger(raft::Level::Warning,
         "remove --force-new-cluster before the next start, because each start with this "
         "flag removes all other members");
  return {};
}

}  // namespace raftdaemon
