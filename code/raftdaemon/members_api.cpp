// Tested by kv/api_test.cpp and kv/members_api_test.cpp.
#include "raftdaemon/members_api.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <random>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "rafthttp/http.hpp"
#include "rafthttp/ids.hpp"
#include "rafthttp/urls.hpp"
#include "raftnet/responses.hpp"
#include "server/membership/rejection.hpp"
#if STAGE >= API
#include "server/offer.hpp"
#endif
#if STAGE >= JOIN_ETCD
#include "server/version/etcd_urls.hpp"
#endif

namespace raftdaemon {
namespace {

using raftpb::ConfChangeType;
using server::ChangeRejection;
using server::MemberInfo;

constexpr std::string_view kMembers = "/members/";
constexpr std::string_view kPromote = "/promote";

nlohmann::json asJson(const MemberInfo& member) {
  auto said = nlohmann::json::parse(server::toJson(member));
  said["raftID"] = raft::hex(member.id);
  return said;
}

// Accepts the ID in hexadecimal or in decimal. IDs are 64-bit hashes, so one member's
// decimal ID is practically never another member's hexadecimal ID.
std::optional<MemberInfo> find(std::string_view id, const server::Server& server) {
  const auto wanted = rafthttp::idFromString(id);
  for (const MemberInfo& member : server.members()) {
    if (member.id == wanted || base::text(member.id) == id) return member;
  }
  return std::nullopt;
}

raftnet::HttpResponse responseToChange(base::Error error) {
  if (error == ChangeRejection::MemberNotFound ||
      error == rafthttp::Errc::MemberRemoved) {
    return raftnet::textResponse(404, "member not found");
  }
  if (error == ChangeRejection::PeerUrlExists) {
    return raftnet::textResponse(
        409,
        "another member already uses this peer URL: choose another URL, or "
        "remove that member");
  }
  if (error == ChangeRejection::TooManyLearners) {
    return raftnet::textResponse(
        409,
        "cannot add a learner: the cluster has reached --max-learners; promote "
        "or remove a learner first");
  }
  if (error == ChangeRejection::LastVoter) {
    return raftnet::textResponse(
        409, "cannot remove the last voting member: add another voter first");
  }
  return raftnet::responseFor(error);
}

raftnet::HttpResponse change(const raftnet::HttpRequest& request, server::Server& server,
                             ConfChangeType type, const MemberInfo& member) {
  if (!server.keepsQuorum(type, member)) {
    return raftnet::textResponse(
        412,
        "the change would leave too few reachable voters for a quorum: start or "
        "remove the members that are down");
  }
  const raftnet::Deadline deadline(request);
#if STAGE >= API
  const server::ClientContext client(
      deadline.ctx, [&] { return server.hasLeft(request, request.came); });
  return responseToChange(server.changeMembers(client.get(), type, member));
#else
  return responseToChange(server.changeMembers(deadline.ctx, type, member));
#endif
}

// Returns the member that the body describes, with the ID `id`. If the body is invalid,
// returns nothing and sets `refusal`.
std::optional<MemberInfo> parseMember(const raftnet::HttpRequest& request,
                                      const server::Server& server, raft::NodeId id,
                                      raftnet::HttpResponse& refusal) {
  const auto parsed = server::membersIn("[" + request.body + "]");
  MemberInfo member = parsed && parsed->size() == 1 ? parsed->front() : MemberInfo();
  member.id = id;
#if STAGE >= JOIN_ETCD
  const PeerUrls urls = server::etcdParsesUrls(member.peerUrls, server.versions())
                            ? checkPeerUrls(member, server.members())
                            : PeerUrls::Malformed;
#else
  const PeerUrls urls = checkPeerUrls(member, server.members());
#endif
  if (urls == PeerUrls::Valid) return member;
  if (urls == PeerUrls::InUse) {
    refusal = responseToChange(ChangeRejection::PeerUrlExists);
  } else {
    refusal =
        raftnet::textResponse(400, R"(expected {"peerURLs": ["http://host:port"]})");
  }
  return std::nullopt;
}

raftnet::HttpResponse add(const raftnet::HttpRequest& request, server::Server& server) {
  raftnet::HttpResponse refusal;
  const auto wish = parseMember(request, server, raft::kNone, refusal);
  if (!wish) return refusal;
  // The other fields are ignored, because only a running member may set them.
  MemberInfo member = {
      .name = wish->name, .peerUrls = wish->peerUrls, .isLearner = wish->isLearner};
  member.id = newMemberId(member.peerUrls, server);
  const auto type = member.isLearner ? ConfChangeType::ConfChangeAddLearnerNode
                                     : ConfChangeType::ConfChangeAddNode;
  if (!server.allows(type, member)) {
    return responseToChange(server::whyRejected(server.members(), type, member));
  }
  const raftnet::HttpResponse response = change(request, server, type, member);
  return response.status == 204 ? raftnet::jsonResponse(201, asJson(member).dump())
                                : response;
}

raftnet::HttpResponse update(const raftnet::HttpRequest& request, MemberInfo member,
                             server::Server& server) {
  raftnet::HttpResponse refusal;
  const auto wish = parseMember(request, server, member.id, refusal);
  if (!wish) return refusal;
  member.peerUrls = wish->peerUrls;
  return change(request, server, ConfChangeType::ConfChangeUpdateNode, member);
}

raftnet::HttpResponse promote(const raftnet::HttpRequest& request,
                              const MemberInfo& member, server::Server& server) {
  if (!server.isReadyToPromote(member.id)) {
    return raftnet::textResponse(
        412,
        "cannot promote the learner: send the request to the leader, after the "
        "learner has caught up");
  }
  return change(request, server, ConfChangeType::ConfChangeAddNode, member);
}

raftnet::HttpResponse remove(const raftnet::HttpRequest& request,
                             const MemberInfo& member, server::Server& server) {
  const auto isVoter = [](const MemberInfo& each) { return !each.isLearner; };
  const auto members = server.members();
  if (isVoter(member) && std::ranges::count_if(members, isVoter) == 1) {
    return responseToChange(ChangeRejection::LastVoter);
  }
  return change(request, server, ConfChangeType::ConfChangeRemoveNode, member);
}

}  // namespace

raftnet::HttpResponse answerMembers(const raftnet::HttpRequest& request,
                                    server::Server& server) {
  const std::string& method = request.method;
  const std::string& path = request.path;
  if (method != "GET" && server.members().empty()) {  // this member has just started
    const raftnet::Deadline deadline(request);
    const auto error = server.linearizableReadNotify(deadline.ctx);
    if (error) return raftnet::responseFor(error);
  }
  if (path == "/members") {
    if (method == "GET")
      return raftnet::jsonResponse(200, membersToJson(server.members()));
    if (method == "POST") return add(request, server);
  }
  std::string_view id = path;
  const bool isPromotion = method == "POST" && id.ends_with(kPromote);
  const bool isUpdate = method == "PUT";
  if (isPromotion) id.remove_suffix(kPromote.size());
  if (!id.starts_with(kMembers) || (!isPromotion && !isUpdate && method != "DELETE")) {
    return raftnet::notFound();
  }
  id.remove_prefix(kMembers.size());
  const auto member = find(id, server);
  if (!member) return responseToChange(ChangeRejection::MemberNotFound);
  if (isUpdate) return update(request, *member, server);
  return isPromotion ? promote(request, *member, server)
                     : remove(request, *member, server);
}

// URLs are later copied into flags and log lines, so only visible ASCII is allowed.
PeerUrls checkPeerUrls(const MemberInfo& member, const std::vector<MemberInfo>& members) {
  const auto isWellFormed = [](const std::string& url) {
    const auto isVisible = [](char c) { return c > ' ' && c <= '~'; };
    return std::ranges::all_of(url, isVisible) && rafthttp::isValidUrl(url);
  };
  if (member.peerUrls.empty() || !std::ranges::all_of(member.peerUrls, isWellFormed)) {
    return PeerUrls::Malformed;
  }
  for (const MemberInfo& other : members) {
    const auto shared = std::ranges::find_first_of(other.peerUrls, member.peerUrls);
    if (other.id != member.id && shared != other.peerUrls.end()) return PeerUrls::InUse;
  }
  return PeerUrls::Valid;
}

// etcd hashes the URLs and the current second. Two simultaneous additions of one URL
// would then propose the same member, and both callers would see their change applied.
raft::NodeId newMemberId(const std::vector<std::string>& peerUrls,
                         server::Server& server) {
  const std::vector<MemberInfo> members = server.members();
  std::random_device random;
  for (;;) {
    const raft::NodeId id = rafthttp::memberId(peerUrls, base::text(random(), random()));
    const bool isTaken = std::ranges::find(members, id, &MemberInfo::id) != members.end();
    if (!isTaken && !server.isIdRemoved(id)) return id;
  }
}

std::string membersToJson(const std::vector<MemberInfo>& members) {
  auto list = nlohmann::json::array();
  for (const MemberInfo& member : members) list.push_back(asJson(member));
  return list.dump();
}

}  // namespace raftdaemon
