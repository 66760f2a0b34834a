// Tested by raftdaemon/restart_test.cpp and `./book test --only cluster`.
#include "raftdaemon/restart.hpp"

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/bootstrap.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "raftdaemon/fatal.hpp"
#include "raftnet/sockets.hpp"
#include "server/recovery/restored.hpp"

namespace raftdaemon {
namespace {

using base::text;
using server::MemberInfo;
using MemberList = std::vector<MemberInfo>;
using UrlList = std::vector<std::string>;

bool shareUrl(const UrlList& some, const UrlList& others) {
  return std::ranges::find_first_of(some, others) != some.end();
}

bool isOnlyMember(const MemberList& listed, const MemberList& stored) {
  return stored.size() == 1 && listed.size() <= 1;
}

// The flags may spell the stored address differently, or advertise another address while
// the member still listens at the stored one.
bool isReachedAt(const Flags& flags, const std::string& url) {
  const auto advertises = [&](const auto& own) {
    return raftnet::isSameAddress(own, url);
  };
  const auto listens = [&](const auto& own) { return raftnet::isListenerFor(own, url); };
  return std::ranges::any_of(urlsIn(flags.advertisePeerUrl), advertises) ||
         std::ranges::any_of(urlsIn(flags.listenPeerUrl), listens);
}

// A peer from the flags may be the only one that is still running, or may reveal that the
// directory is from another cluster.
MemberList withListedPeers(MemberList members, const MemberList& listed,
                           const UrlList& ownUrls) {
  for (const MemberInfo& other : listed) {
    const auto isSame = [&](const MemberInfo& member) {
      return shareUrl(member.peerUrls, other.peerUrls);
    };
    if (shareUrl(other.peerUrls, ownUrls) || std::ranges::any_of(members, isSame))
      continue;
    members.push_back(other);
  }
  return members;
}

// Returns what to do if the directory is the right one after all.
std::string remedyForChange(const Flags& flags, const MemberInfo& self,
                            DirectoryMatch match, bool isAlone) {
  // A directory without other members may come from the restore of one broken member,
  // and would then form a second cluster beside the running one.
  const std::string replace =
      isAlone ? text("if other members have a quorum, ", rejoinAdvice(false), "; ") : "";
  if (match == DirectoryMatch::Renamed) {
    return replace + "to rename this member, pass --initial-cluster-state existing";
  }
  if (isAlone && programOf(flags) != Program::Witness) {
    return replace +
           "only if it is the only member and has a new name or peer URL, start it once "
           "with --force-new-cluster, and list no other member in --initial-cluster";
  }
  const std::string id = raft::hex(self.id);
  const std::string how = programOf(flags) == Program::Kv
                              ? text("a PUT request to /members/", id)
                              : text("`etcdctl member update ", id,
                                     " --peer-urls=", flags.advertisePeerUrl, "`");
  return text("if this member's peer URL has changed, update the URL in the cluster ",
              "first, with ", how);
}

[[noreturn]] void failOnOtherMember(const Flags& flags, const MemberInfo& self,
                                    DirectoryMatch match, bool isAlone) {
  const std::string otherwise = remedyForChange(flags, self, match, isAlone);
  fail(
      text(flags.dataDir, " belongs to another member, or to another cluster: it is the ",
           "directory of ", self.name.empty() ? raft::hex(self.id) : self.name, " at ",
           self.peerUrls.empty() ? "no URL" : self.peerUrls.front()),
      text("use this member's own --data-dir; ", otherwise));
}

// A witness that has joined must repeat the state "existing", which keeps it from
// advertising a client URL.
bool mayIgnoreFlags(const Flags& flags, const MemberList& listed,
                    const server::Identity& known) {
  if (flags.initialClusterState != "new") return true;
  const bool isAsFounded =
      server::identityOf(flags.name, listed) == base::Result<server::Identity>(known) &&
      ownPeerUrls(flags, listed) ==
          std::ranges::find(listed, flags.name, &MemberInfo::name)->peerUrls;
  return !isAsFounded && programOf(flags) != Program::Witness;
}

}  // namespace

DirectoryMatch matchDirectory(const Flags& flags, const MemberList& listed,
                              const MemberInfo& self, const MemberList& stored) {
  const bool hasName = self.name == flags.name;
  if (shareUrl(self.peerUrls, ownPeerUrls(flags, listed))) {
    return hasName || self.name.empty() ? DirectoryMatch::Same : DirectoryMatch::Renamed;
  }
  if (!hasName) return DirectoryMatch::Other;
  const auto isOurs = [&](const std::string& url) { return isReachedAt(flags, url); };
  if (std::ranges::any_of(self.peerUrls, isOurs)) return DirectoryMatch::Same;
  return isOnlyMember(listed, stored) ? DirectoryMatch::Moved : DirectoryMatch::Other;
}

ClusterSettings clusterSettings(const Flags& flags, fs::Directory& directory,
                                rafthttp::Config peer,
                                const server::Diagnosis* diagnosis) {
  const auto parsed =
      server::initialCluster(flags.initialCluster, flags.initialClusterToken);
  const MemberList listed = parsed ? *parsed : MemberList();
  peer.urls = ownPeerUrls(flags, listed);
  const auto fromFlags = [&](const std::string& state) {
    return ClusterSettings{state, readCluster(flags, parsed), peer.urls};
  };
  const auto known = server::loadIdentity(directory);
  if (!known || !hasRaftState(directory) || !mayIgnoreFlags(flags, listed, *known)) {
    return fromFlags(flags.initialClusterState);
  }
  const auto stored = server::storedMembers(directory, known->id, diagnosis);
  if (!stored) return fromFlags("existing");  // Server::start reports the damage

  MemberList members = withListedPeers(*stored, listed, peer.urls);
  const auto self = std::ranges::find(members, known->id, &MemberInfo::id);
  const auto isConfirmedByPeers = [&] {
    return askWhoWeAre(members, peer) == base::Result<server::Identity>(*known);
  };
  if (self == members.end()) {  // the member has just joined, and its log proves nothing
    return isConfirmedByPeers() ? ClusterSettings{"existing", members, peer.urls}
                                : fromFlags(flags.initialClusterState);
  }
  // `snapshot restore` is often run without flags, so that the stored name and URL are
  // the defaults. The member replaces the name when it publishes its client URLs.
  if (isOnlyMember(listed, *stored) && self->clientUrls.empty() &&
      server::wasRestored(directory)) {
    self->name = flags.name;
  }
  DirectoryMatch match = matchDirectory(flags, listed, *self, *stored);
  if (match == DirectoryMatch::Renamed && flags.initialClusterState == "existing") {
    match = DirectoryMatch::Same;
  }
  if (match == DirectoryMatch::Renamed || match == DirectoryMatch::Other) {
    if (!isConfirmedByPeers())
      failOnOtherMember(flags, *self, match, stored->size() == 1);
    self->peerUrls = peer.urls;  // it was updated while this member was down
  }
  if (match == DirectoryMatch::Moved && !self->peerUrls.empty()) {
    peer.logger(raft::Level::Warning,
                text("the member list still has the peer URL ", self->peerUrls.front(),
                     "; update it to ", peer.urls.front(), " before you add a member"));
  }
  if (flags.initialClusterState == "new") {
    peer.logger(raft::Level::Info,
                text("ignoring the --initial-* flags: ", flags.dataDir,
                     " already has the data of member ", raft::hex(known->id)));
  }
  for (const std::string& url : self->peerUrls) {  // the server compares URLs as texts
    if (!shareUrl({url}, peer.urls)) peer.urls.push_back(url);
  }
  return {"existing", std::move(members), std::move(peer.urls)};
}

}  // namespace raftdaemon
