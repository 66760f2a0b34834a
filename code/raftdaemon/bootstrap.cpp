// Tested by `./book test --only cluster`.
#include "raftdaemon/bootstrap.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <set>
#include <tuple>

#include "base/text.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#if STAGE >= API
#include "raftdaemon/data_dir.hpp"
#endif
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftdaemon/permissions.hpp"
#include "raftdaemon/systemd.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/format.hpp"
#include "raftnet/sockets.hpp"
#if STAGE >= SEAT
#include "server/version/cluster_version.hpp"
#endif
#include "server/recovery/restored.hpp"
#include "server/storage/formats.hpp"

namespace raftdaemon {
namespace {

using base::text;
using server::Identity;
using server::MemberInfo;

constexpr std::chrono::milliseconds kRetryInterval{100};
constexpr const char*
    kExistingStateHint =  // the IDs of an added or restored member differ
    "; if the member was added or restored, pass --initial-cluster-state existing";
constexpr int kMaxAttempts = 20;  // before failing, or logging that the member waits

void rejectDuplicateUrls(const std::vector<MemberInfo>& members) {
  if (const auto url = findDuplicateUrl(members)) {
    fail(text("--initial-cluster has two members at ", *url),
         "give each member its own peer URL");
  }
}

}  // namespace

std::vector<MemberInfo> readCluster(const Flags& flags,
                                    base::Result<std::vector<MemberInfo>> members) {
  if (members) return *std::move(members);
  if (flags.name.empty() || flags.name.find_first_of(",=") != std::string::npos) {
    fail(text("the name \"", flags.name, "\" is empty or contains a comma or ="),
         "set another --name, or `name` in the configuration file");
  }
  fail(text("cannot parse --initial-cluster ", flags.initialCluster),
       "write NAME=http://host:port, with commas between the members");
}

// Founding members with the same --initial-cluster and token compute the same IDs.
Identity identityFromFlags(const Flags& flags, const std::vector<MemberInfo>& members,
                           const rafthttp::Config& peer) {
  const auto told = identityOf(flags.name, members);
  if (!told) {
    fail(text("--initial-cluster has no member ", flags.name),
         "add this member to the list, or set --name to a name in the list");
  }
  rejectDuplicateUrls(members);
  const auto self = std::ranges::find(members, flags.name, &MemberInfo::name);
  const auto isElsewhere = [&](const std::string& url) {
    return std::ranges::find(peer.urls, url) == peer.urls.end();
  };
  const auto other = std::ranges::find_if(self->peerUrls, isElsewhere);
  if (other != self->peerUrls.end()) {
    fail(text("--initial-cluster has ", flags.name, " at ", *other,
              ", but this member's peer URL is ", peer.urls.front()),
         "correct --name, or set --initial-advertise-peer-urls to the URL in the list");
  }
  // A member that advertises its listen URLs by default may list only some of them.
  const bool isDefault = flags.advertisePeerUrl == flags.listenPeerUrl;
  if (!isDefault && peer.urls.size() > self->peerUrls.size()) {
    fail(text("--initial-cluster lacks a peer URL of ", flags.name),
         text("add ", flags.name, "=URL for each URL in --initial-advertise-peer-urls"));
  }
  return *told;
}

namespace {

using Signal = csp::RecvChannel<csp::Unit>;

void waitBeforeRetry(const Signal& signal) {
  csp::select(csp::recv(csp::after(kRetryInterval), [] {}),
              csp::recv(signal, [] { std::_Exit(0); }));
}

// A member that joins an existing cluster was assigned its ID when it was added.
Identity identityFromPeers(const std::vector<MemberInfo>& members,
                           const rafthttp::Config& peer, const Signal& signal) {
  rejectDuplicateUrls(members);
  auto told = askWhoWeAre(members, peer);
  for (int asked = 1; asked < kMaxAttempts && !told;
       ++asked) {  // the peers may be starting
    if (asked == 1)
      peer.logger(raft::Level::Info, "waiting for a peer that lists this member");
    waitBeforeRetry(signal);
    told = askWhoWeAre(members, peer);
  }
  if (told) return *told;
  if (told.error() == rafthttp::Errc::Unreachable) {
    fail("no other member in --initial-cluster responds",
         "start one of them first, or correct their URLs; if this member should have "
         "been restored, run the restore again");
  }
  fail(text("the cluster has no member with the peer URL ", peer.urls.front()),
       "add the member to the cluster before you start it");
}

// Peers reject a member that cannot read the format of their entries.
void mustReadAll(const std::vector<MemberInfo>& members, const rafthttp::Config& peer) {
  const unsigned format = server::newestFormatOf(members, peer);
  if (format <= rafthttp::kNewestFormat) return;
  const base::Error newer = rafthttp::newerFormat(format);
  fail(text("the other members have newer data: ", newer.message()),
       remedyFor(newer, ""));
}

// Returns the identity that an earlier start has stored, if there is one.
std::optional<Identity> storedIdentity(const Flags& flags, fs::Directory& directory,
                                       bool isAlone) {
  const auto known = server::loadIdentity(directory);
  if (known) return *known;
  if (known.error() == std::errc::no_such_file_or_directory) return std::nullopt;
  if (known.error() == std::errc::illegal_byte_sequence) {
    failPermanently(text(flags.dataDir, "/identity is damaged"), rejoinAdvice(isAlone));
  }
  const std::string otherwise =
      isDiskFailure(known.error()) ? rejoinAdvice(isAlone) : "check the file";
  fail(text(flags.dataDir, "/identity: ", known.error().message()),
       remedyForFilesIn(flags.dataDir, known.error(), otherwise));
}

std::string remedyForOtherCluster([[maybe_unused]] const Flags& flags) {
  std::string remedy =
      text("use this member's own --data-dir; if the other members have a quorum, ",
           rejoinAdvice(false),
           "; only if you are restoring every member, which loses the writes after the "
           "backup, stop the members of the old cluster");
#if STAGE >= JOIN_ETCD
  if (!flags.servesEtcd()) return remedy;
  remedy +=
      "; to restore a cluster that has an etcd, run `etcdutl snapshot restore` for every "
      "member, and then `raftetcd convert from-etcd DIRECTORY --data-dir NEW` for this "
      "member";
#endif
  return remedy;
}

// Only the cluster ID is compared, because a peer that lags may still list an earlier
// member at our address. One confirmation suffices, because another peer may itself have
// the wrong directory. The confirmation may come from a slow peer.
void mustBeOfOneCluster(const Identity& known, const std::vector<MemberInfo>& members,
                        const rafthttp::Config& peer, const std::string& otherwise,
                        const std::string& remedy) {
  const auto isDenied = [&](const rafthttp::Config& config) {
    const auto told = server::askEachWhoWeAre(members, config);
    return told && std::ranges::count(*told, known.clusterId, &Identity::clusterId) == 0;
  };
  if (isDenied(peer) && isDenied(withPeerWait(peer, rafthttp::PeerWait::Full))) {
    fail(otherwise, remedy);
  }
}

void mustNotHaveBeenAdded(const Identity& told, const std::vector<MemberInfo>& members,
                          const rafthttp::Config& peer) {
  const auto added = askWhoWeAre(members, peer);
  if (!added || *added == told) return;
  fail("this member was added to a cluster that is already running",
       "pass --initial-cluster-state existing");
}

// A new member and a member that has lost its disk both have an empty directory. Only the
// peers can tell which case this is, and one peer alone may have missed the member's
// earlier activity.
void mustBeNew(const Flags& flags, const std::vector<MemberInfo>& members,
               const Identity& identity, const rafthttp::Config& peer,
               const Signal& signal, StartupListener& listener) {
  int asked = 1;
  for (;; ++asked) {
    const auto hasBegun = isMemberBootstrapped(members, identity, peer);
    if (hasBegun && !*hasBegun) break;
    if (hasBegun) {
      failPermanently(text(flags.name, " has been a member before, and ", flags.dataDir,
                           " has no log"),
                      rejoinAdvice(false));
    }
    if (asked == 1) listener.say("0");  // peers that are starting wait for our term
    if (asked == kMaxAttempts) {
      peer.logger(raft::Level::Info,
                  text(flags.name,
                       " is waiting for the other members: its directory is empty, so a "
                       "majority must confirm that it is a new member"));
      // The operator may start the next member only when this one is ready.
      notifySystemd(ServiceState::Ready, peer.logger);
    }
    waitBeforeRetry(signal);
  }
  if (asked > 1) listener.say("");  // the term will soon be above 0
#if STAGE >= SEAT
  if (programOf(flags) != Program::Witness && haveOtherData(members, peer, flags.data)) {
    fail("the other members run a different program, which stores incompatible data",
         "start their program or raftwitness with the same flags, or remove this member");
  }
#endif
}

// Two restores of one backup with the same flags give clusters with the same IDs.
void mustBeOfOneRestore(const Flags& flags, fs::Directory& directory,
                        const Identity& identity, const rafthttp::Config& peer,
                        const server::Diagnosis* diagnosis) {
  const auto conflict = server::findRestoreConflict(directory, identity, peer, diagnosis);
  if (conflict == server::RestoreConflict::PeersAreOlder) {
    fail(text(flags.dataDir,
              " was restored again, but the other members are from an earlier restore"),
         text("to join them, ", rejoinAdvice(false),
              "; only to give up their writes, stop them, move their directories aside, "
              "and restore every member with another --initial-cluster-token"));
  }
  if (conflict == server::RestoreConflict::PeersAreNewer) {
    fail(text(flags.dataDir, " is from an earlier restore than the other members"),
         rejoinAdvice(false));
  }
}

}  // namespace

std::vector<std::string> ownPeerUrls(const Flags& flags,
                                     const std::vector<MemberInfo>& members) {
  const auto self = std::ranges::find(members, flags.name, &MemberInfo::name);
  const auto listed = self == members.end() ? std::vector<std::string>() : self->peerUrls;
  std::set<std::string> urls;
  for (const std::string& own : urlsIn(flags.advertisePeerUrl)) {
    bool isListed = false;
    for (const std::string& url : listed) {
      if (!raftnet::isSameAddress(own, url)) continue;
      urls.insert(url);
      isListed = true;
    }
    if (!isListed) urls.insert(own);
  }
  return {urls.begin(), urls.end()};
}

std::string ownPeerUrl(const Flags& flags, const std::vector<MemberInfo>& members) {
  const std::vector<std::string> urls = ownPeerUrls(flags, members);
  return urls.empty() ? "" : urls.front();
}

Identity resolveIdentity(const Flags& flags, fs::Directory& directory,
                         const std::vector<MemberInfo>& members,
                         const rafthttp::Config& peer,
                         const csp::RecvChannel<csp::Unit>& signal,
                         StartupListener& listener, const server::Diagnosis* diagnosis) {
  mustReadAll(members, peer);
  const bool isNew = flags.initialClusterState == "new";
  const bool isFirst = !hasRaftState(directory);
  const auto known = storedIdentity(flags, directory, members.size() == 1);
  const std::string isAnothers =
      text(flags.dataDir, " belongs to another member, or to another cluster");
  if (known && !isNew && !isFirst) {
    mustBeOfOneCluster(*known, members, peer, isAnothers, remedyForOtherCluster(flags));
    mustBeOfOneRestore(flags, directory, *known, peer, diagnosis);
    return *known;
  }

  const Identity told = isNew ? identityFromFlags(flags, members, peer)
                              : identityFromPeers(members, peer, signal);
  if (isNew && known && *known != told) {
    fail(isAnothers, text("give another --data-dir, or the flags of its first start",
                          isFirst ? "" : kExistingStateHint));
  }
  if (isFirst && known && members.size() == 1) {
    failPermanently(
        text(flags.dataDir, " has lost its log, and the cluster has no other member"),
        "put the .wal files back, or run `snapshot restore` on a backup; to start with "
        "no data, give a new --data-dir");
  }
  if (isFirst && isNew) mustNotHaveBeenAdded(told, members, peer);
  if (isFirst) mustBeNew(flags, members, told, peer, signal, listener);
  return told;
}

void persistIdentity(const Identity& identity, const Flags& flags,
                     fs::Directory& directory) {
  const bool isSaved =
      server::loadIdentity(directory) == base::Result<Identity>(identity);
  if (const auto error = isSaved ? base::Error() : saveIdentity(directory, identity)) {
    fail(text(flags.dataDir, "/identity: ", error.message()),
         remedyForFilesIn(flags.dataDir, error, "check the disk, and start again"));
  }
#if STAGE >= API
  // The member can run without the owner file and the guard, and the next start tries
  // again.
  std::ignore = claimDirectory(flags, directory);
#endif
}

}  // namespace raftdaemon
