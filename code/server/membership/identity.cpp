// Computes, requests and stores member IDs and cluster IDs. Tested by
// server/membership/identity_test.cpp.
#include "server/membership/identity.hpp"

#include <algorithm>
#include <chrono>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "csp/timer.hpp"
#include "fs/replace.hpp"
#include "rafthttp/client_pool.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/ids.hpp"
#include "rafthttp/urls.hpp"
#include "server/membership/json_text.hpp"

namespace server {
namespace {

constexpr const char* kFile = "identity";

constexpr raft::Term kFirstTerm = 1;
constexpr std::chrono::seconds kPortReopenWait{1};

// One peer's response to `/members`.
struct Answer {
  std::uint64_t clusterId = 0;
  std::vector<MemberInfo> members;  // empty if the peer knows none yet
  std::string term;                 // empty from a real etcd member
  bool isStarting = false;          // the peer runs, but may still be loading its log
};

std::vector<Answer> ask(const std::vector<MemberInfo>& members,
                        const rafthttp::Config& config) {
  std::vector<Answer> answers;
  for (const auto& answer : getFromOthers(members, config, "/members")) {
    if (!answer) continue;
    Answer& said = answers.emplace_back();
    said.term = answer->get_header_value(kTermHeader);
    // A proxy's 503 for a member that is down has a body.
    said.isStarting = answer->status == 503 && said.term.empty() && answer->body.empty();
    const auto clusterId =
        rafthttp::idFromString(answer->get_header_value("X-Etcd-Cluster-ID"));
    const auto known = membersIn(answer->body);
    if (answer->status != 200 || !clusterId || !known || known->empty()) continue;
    said.clusterId = *clusterId;
    said.members = *known;
#if STAGE >= SEAT
    if (said.term.empty()) continue;
    for (MemberInfo& member : said.members) member.name = {};  // `member add` set it
#endif
  }
  return answers;
}

// A peer that has seen no leader yet has acknowledged nothing.
bool isAsNew(const Answer& answer) {
  const auto term = rafthttp::idFromString(answer.term);
  return term && *term <= kFirstTerm;
}

// A peer that has loaded its log closes its port for a moment, to replace the listener.
// Before a new majority starts without a peer, two requests must miss that peer, and they
// must not both fall into that moment.
void pauseForMissingPeers(const std::vector<Answer>& answers, std::size_t peers) {
  const auto asNew = static_cast<std::size_t>(std::ranges::count_if(answers, isAsNew));
  if (asNew == peers || asNew + 1 <= (peers + 1) / 2) return;
  std::ignore = csp::after(kPortReopenWait).recv();
}

std::vector<MemberInfo> otherVoters(std::vector<MemberInfo> members, raft::NodeId self) {
  std::erase_if(members, [self](const MemberInfo& member) {
    return member.isLearner || member.id == self || member.peerUrls.empty();
  });
  return members;
}

}  // namespace

Result<std::vector<MemberInfo>> initialCluster(std::string_view text,
                                               std::string_view token) {
  std::vector<MemberInfo> members;
  std::istringstream list{std::string(text)};
  for (std::string each; std::getline(list, each, ',');) {
    const std::size_t at = each.find('=');
    if (at == 0 || at == std::string::npos ||
        !rafthttp::isValidUrl(each.substr(at + 1))) {
      return make_error_code(std::errc::invalid_argument);
    }
    const std::string name = each.substr(0, at);
    auto member = std::ranges::find(members, name, &MemberInfo::name);
    if (member == members.end()) member = members.insert(member, {.name = name});
    member->peerUrls.push_back(each.substr(at + 1));
  }
  if (!hasOnlyUtf8(members)) return make_error_code(std::errc::invalid_argument);
  for (MemberInfo& member : members) {
    std::ranges::sort(member.peerUrls);  // all founders must write the same entries
    member.id = rafthttp::memberId(member.peerUrls, token);
  }
  std::ranges::sort(members, {}, &MemberInfo::id);
  return members;
}

Result<Identity> identityOf(std::string_view name,
                            const std::vector<MemberInfo>& members) {
  std::vector<raft::NodeId> ids;
  Identity identity;
  for (const MemberInfo& member : members) {
    ids.push_back(member.id);
    if (member.name == name) identity.id = member.id;
  }
  if (identity.id == raft::kNone) return make_error_code(std::errc::invalid_argument);
  identity.clusterId = rafthttp::clusterId(std::move(ids));
  return identity;
}

bool isOwnMember(const MemberInfo& member, const rafthttp::Config& config) {
  const std::vector<std::string>& known = member.peerUrls;
  return known == config.urls ||
         std::ranges::find_first_of(known, config.urls) != known.end();
}

std::vector<std::optional<httplib::Response>> getFromOthers(
    const std::vector<MemberInfo>& members, const rafthttp::Config& config,
    const std::string& path) {
  std::vector<std::vector<std::string>> urls;
  for (const MemberInfo& other : members) {
    if (other.peerUrls.empty() || isOwnMember(other, config)) continue;
    urls.push_back(other.peerUrls);
  }
  return rafthttp::getFromPeers(urls, config, path);
}

Result<std::vector<Identity>> askEachWhoWeAre(const std::vector<MemberInfo>& members,
                                              const rafthttp::Config& config) {
  const auto isOwn = [&](const MemberInfo& each) { return isOwnMember(each, config); };
  std::vector<Identity> told;
  Error otherwise = rafthttp::Errc::Unreachable;
  for (const auto& [clusterId, known, term, isStarting] : ask(members, config)) {
    if (!known.empty()) otherwise = rafthttp::Errc::MemberNotFound;
    const auto self = std::ranges::find_if(known, isOwn);
    if (self != known.end()) told.push_back({self->id, clusterId});
  }
  if (told.empty()) return otherwise;
  return told;
}

Result<Identity> askWhoWeAre(const std::vector<MemberInfo>& members,
                             const rafthttp::Config& config) {
  const Result<std::vector<Identity>> told = askEachWhoWeAre(members, config);
  if (!told) return told.error();
  return told->front();
}

std::vector<std::vector<MemberInfo>> askEachForMembers(
    const std::vector<MemberInfo>& members, const rafthttp::Config& config) {
  std::vector<std::vector<MemberInfo>> lists;
  for (Answer& answer : ask(members, config)) {
    if (answer.clusterId == config.clusterId) lists.push_back(std::move(answer.members));
  }
  return lists;
}

std::vector<MemberInfo> askForOthers(const std::vector<MemberInfo>& members,
                                     const rafthttp::Config& config) {
  std::vector<std::vector<MemberInfo>> lists = askEachForMembers(members, config);
  if (lists.empty()) return {};
  std::erase_if(lists.front(), [&](const MemberInfo& each) {
    return each.id == config.id || each.peerUrls.empty();
  });
  return lists.front();
}

Result<bool> isMemberBootstrapped(const std::vector<MemberInfo>& members,
                                  const Identity& identity,
                                  const rafthttp::Config& config) {
  const auto hasBegun = [&](const MemberInfo& member) {
    if (member.id != identity.id) return false;
#if STAGE >= SEAT
    // A member that was added to an etcd cluster has no name until it has started. It may
    // have no client URLs even then.
    const bool isFounder = std::ranges::contains(members, identity.id, &MemberInfo::id);
    if (!isFounder && !member.name.empty()) return true;
#endif
    return member.isPromoted || !member.clientUrls.empty();
  };
  auto others = otherVoters(members, identity.id);
  bool hasStartingPeer = false;
  const std::vector<Answer> firstAnswers = ask(others, config);
  for (const Answer& answer : firstAnswers) {
    if (std::ranges::any_of(answer.members, hasBegun)) return true;
    if (answer.isStarting) hasStartingPeer = true;
    if (answer.clusterId != identity.clusterId) continue;
    others = otherVoters(answer.members, identity.id);  // flags may be out of date
  }
  if (!hasStartingPeer) pauseForMissingPeers(firstAnswers, others.size());
  std::size_t answered = 0;
  std::size_t asNew = 1;  // this member
  for (const Answer& answer : ask(others, config)) {
    if (std::ranges::any_of(answer.members, hasBegun)) return true;
    if (answer.isStarting) hasStartingPeer = true;
    if (answer.clusterId == identity.clusterId) ++answered;
    if (isAsNew(answer)) ++asNew;
  }
  // If this member has run, a majority recorded that, possibly including this member. Any
  // majority of the other voters then contains a member that still has the record.
  const bool isKnown = others.empty() || answered > others.size() / 2;
  const bool isBeginning = !hasStartingPeer && asNew > (others.size() + 1) / 2;
  if (isKnown || isBeginning) return false;
  return make_error_code(rafthttp::Errc::Unreachable);
}

std::optional<std::string> findDuplicateUrl(const std::vector<MemberInfo>& members) {
  std::set<std::string> urls;
  for (const MemberInfo& member : members) {
    for (const std::string& url : member.peerUrls) {
      if (!urls.insert(url).second) return url;
    }
  }
  return std::nullopt;
}

Result<Identity> loadIdentity(fs::Directory& directory) {
  const auto file = directory.open(kFile);
  if (!file) return file.error();
  auto text = (*file)->read(0, 100);
  if (!text) return text.error();
  text->resize(text->find_last_not_of(" \r\n") + 1);  // editors add whitespace
  const unsigned format = rafthttp::formatOf(*text);
  if (format > rafthttp::kNewestFormat) return rafthttp::newerFormat(format);
  const std::string_view numbers = rafthttp::contentOf(*text);
  const std::size_t at = numbers.find(' ');
  const auto id = rafthttp::idFromString(numbers.substr(0, at));
  const auto clusterId = rafthttp::idFromString(
      at == std::string::npos ? std::string_view() : numbers.substr(at + 1));
  if (!id || !clusterId) return make_error_code(std::errc::illegal_byte_sequence);
  return Identity{*id, *clusterId};
}

Error saveIdentity(fs::Directory& directory, const Identity& identity) {
  return fs::replaceFile(
      directory, kFile,
      base::text(raft::hex(identity.id), " ", raft::hex(identity.clusterId)));
}

}  // namespace server
