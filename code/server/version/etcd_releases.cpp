// Encodes, reads and writes the releases of the etcds. Tested by
// server/version/etcd_releases_test.cpp.
#include "server/version/etcd_releases.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/text.hpp"
#include "fs/replace.hpp"

namespace server {
namespace {

constexpr int kReleasesFormat = 1;
constexpr std::size_t kMaxReleasesBytes = 1U << 20U;

std::string encodeReleases(const EtcdReleases::ById& releases) {
  auto rows = nlohmann::json::array();
  for (const auto& [id, release] : releases) {
    rows.push_back({id, release.version.major, release.version.minor, release.patch});
  }
  return nlohmann::json{{"etcds", rows}, {"format", kReleasesFormat}}.dump() + "\n";
}

}  // namespace

std::optional<EtcdReleases::ById> EtcdReleases::decode(std::string_view text) {
  auto in = nlohmann::json::parse(text, nullptr, false);
  if (!in.is_object() || in["format"] != kReleasesFormat || !in["etcds"].is_array()) {
    return std::nullopt;
  }
  const auto isNumber = [](const auto& field) { return field.is_number_unsigned(); };
  ById releases;
  for (const nlohmann::json& row : in["etcds"]) {
    if (!row.is_array() || row.size() != 4) return std::nullopt;
    if (!std::all_of(row.begin(), row.end(), isNumber)) return std::nullopt;
    releases[row[0].get<raft::NodeId>()] = {{row[1].get<int>(), row[2].get<int>()},
                                            row[3].get<int>()};
  }
  return releases;
}

std::string EtcdReleases::encode() const {
  return encodeReleases(all());
}

EtcdReleases::ById EtcdReleases::all() const {
  const csp::MutexLock lock(lock_);
  return releases_;
}

void EtcdReleases::set(raft::NodeId id, const PeerVersion& version) {
  const csp::MutexLock lock(lock_);
  releases_.erase(id);
  if (version.program == PeerProgram::Etcd) releases_[id] = version.release;
  wasSet_ = true;
}

void EtcdReleases::load(fs::Directory& directory, const raft::Logger& logger) {
  const auto file = directory.open(kEtcdReleasesFile);
  if (file.error() == std::errc::no_such_file_or_directory) return;
  const auto text = file ? (*file)->read(0, kMaxReleasesBytes) : file.error();
  const auto releases = text ? decode(*text) : std::nullopt;
  if (!releases) {
    logger(raft::Level::Warning,
           base::text("ignoring ", kEtcdReleasesFile, ": ",
                      text ? "it is damaged or too new" : text.error().message()));
    return;
  }
  const csp::MutexLock lock(lock_);
  releases_ = saved_ = *releases;
}

void EtcdReleases::save(fs::Directory& directory, const raft::Logger& logger) {
  {
    const csp::MutexLock lock(lock_);
    if (!std::exchange(wasSet_, false) || releases_ == saved_) return;
  }
  ById releases = all();
  const std::string text = encodeReleases(releases);
  if (const base::Error error = fs::replaceFile(directory, kEtcdReleasesFile, text)) {
    logger(raft::Level::Warning,
           base::text("cannot update ", kEtcdReleasesFile, ": ", error.message()));
    return;
  }
  saved_ = std::move(releases);
}

}  // namespace server
