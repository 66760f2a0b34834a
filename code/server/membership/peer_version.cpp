// Builds, requests and parses the response to `/version`, and recognizes a witness.
// Tested by server/membership/peer_version_test.cpp.
#include "server/membership/peer_version.hpp"

#include <charconv>
#include <chrono>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "rafthttp/client_pool.hpp"
#include "server/membership/identity.hpp"
#include "server/membership/json_text.hpp"

namespace server {
namespace {

constexpr const char* kGenerationKey = "raftetcd";
constexpr int kGeneration = 2;  // the first release has no such key

httplib::Result getWithin(std::chrono::seconds timeout, const std::string& url,
                          const rafthttp::Config& config, const char* path) {
  const auto client = rafthttp::borrowClient(config, url);
  client->set_read_timeout(timeout);
  return client->Get(path);
}

}  // namespace

std::string toString(const Release& release) {
  return base::text(release.version.major, ".", release.version.minor, ".",
                    release.patch);
}

std::string versionResponse(std::string_view server, std::string_view cluster) {
  return jsonText(nlohmann::ordered_json{
      {"etcdserver", server}, {"etcdcluster", cluster}, {kGenerationKey, kGeneration}});
}

std::optional<PeerVersion> peerVersionIn(std::string_view body) {
  const auto response = nlohmann::json::parse(body, nullptr, false);
  const auto found = response.find("etcdserver");
  if (found == response.end() || !found->is_string()) return std::nullopt;
  const std::string text = *found;
  const auto version = rafthttp::versionOf(text);
  if (!version || text.find("+raftkv") != std::string::npos) return std::nullopt;

  PeerVersion peer{.release = {.version = *version}};
  const std::size_t patchAt = text.find('.', text.find('.') + 1) + 1;
  std::from_chars(text.data() + patchAt, text.data() + text.size(), peer.release.patch);
  if (text.ends_with(kRaftetcdSuffix)) peer.program = PeerProgram::FirstRaftetcd;
  if (response.contains(kGenerationKey)) peer.program = PeerProgram::Raftetcd;
  return peer;
}

// A witness imitates the version of its peers, but unlike etcd it adds its term to the
// response to `/members`.
std::optional<PeerVersion> askVersionWithin(std::chrono::seconds timeout,
                                            const MemberInfo& member,
                                            const rafthttp::Config& config) {
  for (const std::string& url : member.peerUrls) {
    const httplib::Result response = getWithin(timeout, url, config, "/version");
    if (!response || response->status != 200) continue;
    std::optional<PeerVersion> peer = peerVersionIn(response->body);
    if (!peer || peer->program != PeerProgram::Etcd) return peer;
    const httplib::Result members = getWithin(timeout, url, config, "/members");
    if (!members || members->status != 200) continue;
    if (members->has_header(kTermHeader)) peer->program = PeerProgram::Witness;
    return peer;
  }
  return std::nullopt;
}

std::optional<PeerVersion> askVersionOf(const MemberInfo& member,
                                        const rafthttp::Config& config) {
  return askVersionWithin(kVersionTimeout, member, config);
}

std::optional<PeerVersion> askPeerVersion(const MemberInfo& member,
                                          const rafthttp::TlsInfo& tls) {
  return askVersionOf(member, {.tls = tls});
}

}  // namespace server
