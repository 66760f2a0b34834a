// Finds and raises the format of a member's log, and asks the peers which formats they
// read. Tested by server/storage/formats_test.cpp.
#include "server/storage/formats.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/text.hpp"
#include "rafthttp/format.hpp"
#include "rafthttp/http.hpp"
#include "server/membership/identity.hpp"
#include "server/storage/state.hpp"

namespace server {
namespace {

unsigned newestIn(const raftpb::Entries& entries) {
  unsigned newest = 1;
  for (const raftpb::Entry& entry : entries) {
    newest = std::max(newest, rafthttp::formatOf(entry.data));
  }
  return newest;
}

}  // namespace

std::vector<std::string> askVersions(const std::vector<MemberInfo>& members,
                                     const rafthttp::Config& config) {
  std::vector<std::string> versions;
  for (const auto& answer : getFromOthers(members, config, "/version")) {
    std::string& version = versions.emplace_back();
    if (!answer || answer->status != 200) continue;
    const auto said = nlohmann::json::parse(answer->body, nullptr, false);
    const auto found = said.find("etcdserver");
    if (found != said.end() && found->is_string()) version = *found;
  }
  return versions;
}

Error Formats::open(Member& member) {
  if (newest_ == 0) return {};
  const auto log = member.config().storage;
  const auto snapshot = log->snapshot();
  const auto entries =
      log->entries(log->firstIndex(), log->lastIndex() + 1, raft::kNoLimit);
  now_ = member.format();
  unsigned found = now_;
  if (snapshot) found = std::max(found, formatOfState(snapshot->data));
  if (entries) found = std::max(found, newestIn(*entries));
  return rise(found, member).error();
}

Result<bool> Formats::take(const raft::Ready& rd, Member& member) {
  const unsigned ofState = rd.snapshot ? formatOfState(rd.snapshot->data) : 1;
  return rise(std::max(ofState, newestIn(rd.entries)), member);
}

Result<bool> Formats::rise(unsigned format, Member& member) {
  if (newest_ == 0) return false;
  if (format > newest_) return rafthttp::newerFormat(format);
  if (format <= now_) return false;
  if (const Error error = member.saveFormat(format)) return error;
  now_ = format;
  return true;
}

bool allRead(unsigned format, const std::vector<std::string>& versions) {
  const auto reads = [&](const std::string& version) {
    return rafthttp::formatsIn(version).reads >= format;
  };
  return std::ranges::all_of(versions, reads);
}

bool allRead(unsigned format, const std::vector<MemberInfo>& members,
             const rafthttp::Config& config) {
  return allRead(format, askVersions(members, config));
}

unsigned newestFormatOf(const std::vector<MemberInfo>& members,
                        const rafthttp::Config& config) {
  unsigned newest = 0;
  for (const std::string& version : askVersions(members, config)) {
    newest = std::max(newest, rafthttp::formatsIn(version).has);
  }
  return newest;
}

unsigned Member::format() const {
  return rafthttp::formatOf(disk_.metadata());
}

Error Member::saveFormat(unsigned format) {
  return disk_.saveMetadata(base::text(rafthttp::markOf(format), "member ", id_));
}

}  // namespace server
