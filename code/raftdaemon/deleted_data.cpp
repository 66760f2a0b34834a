// Tested by raftdaemon/deleted_data_test.cpp and `./book test --only remedies`.
#include "raftdaemon/deleted_data.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <ranges>
#include <string_view>
#include <utility>

#include "base/text.hpp"
#include "raftdaemon/etcd_flags.hpp"
#include "server/recovery/shell_quote.hpp"
#include "wal/files.hpp"

namespace raftdaemon {
namespace {

constexpr std::errc kNotFound = std::errc::no_such_file_or_directory;
constexpr const char* kIdentityFile = "identity";

// Keeping the contents in memory would add several copies of the store to a process that
// must not run out of memory.
class DiscardedFile final : public fs::File {
 public:
  fs::Result<std::uint64_t> size() const override { return make_error_code(kNotFound); }
  fs::Result<std::string> read(std::uint64_t, std::size_t) const override {
    return make_error_code(kNotFound);
  }
  fs::Error write(std::uint64_t, std::string_view) override { return {}; }
  fs::Error resize(std::uint64_t) override { return {}; }
  fs::Error sync() override { return {}; }
};

bool isSegmentName(const std::string& name) {
  return wal::isOwnName(name, ".wal");
}

bool isSnapshotName(const std::string& name) {
  return wal::isOwnName(name, ".snap");
}

// Returns the log index in the name of a segment or a snapshot.
raft::Index indexInName(const std::string& name) {
  return wal::readHex(name.substr(name.find('-') + 1, 16)).value_or(0);
}

// A start needs the newest snapshot and the log after it, so an operator may delete older
// files. The newest segment comes first.
std::vector<std::string> neededForStart(const std::set<std::string>& stored) {
  const auto newestFirst = std::views::reverse(stored);
  const auto snapshot = std::ranges::find_if(newestFirst, isSnapshotName);
  const bool hasSnapshot = snapshot != newestFirst.end();
  std::vector<std::string> needed;
  for (const std::string& name : newestFirst) {
    if (!isSegmentName(name)) continue;
    needed.push_back(name);
    if (hasSnapshot && indexInName(name) <= indexInName(*snapshot)) break;
  }
  if (hasSnapshot) needed.push_back(*snapshot);
  if (hasSnapshot && stored.contains(*snapshot + ".db")) {
    needed.push_back(*snapshot + ".db");
  }
  if (stored.contains(kIdentityFile)) needed.emplace_back(kIdentityFile);
  return needed;
}

// Some file systems list a deleted directory as empty, and others return an error.
fs::Result<std::vector<std::string>> namesOnDisk(const fs::Directory& directory) {
  auto names = directory.names();
  if (names.error() == kNotFound) return std::vector<std::string>();
  return names;
}

int openDescriptor(const std::string& path) {
  return ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

std::string describeDeletion(const Flags& flags, const std::string& name) {
  const std::string what =
      base::text("the data in the directory ", flags.dataDir, " has been deleted: ", name,
                 " is missing or was replaced");
  if (programOf(flags) == Program::Witness) {
    return what + " — save a snapshot from another member now, because a witness has " +
           "no store; then replace this member";
  }
  const std::vector<std::string> urls = urlsIn(flags.advertiseClientUrl);
  const std::string url = urls.empty() ? "URL" : urls.front();
  // etcdctl rejects --endpoints if the operator's shell has set the variable.
  const std::string save =
      programOf(flags) == Program::Kv
          ? base::text("curl -f -o rescue ", server::shellQuote(url + "/snapshot"))
          : base::text("ETCDCTL_ENDPOINTS=", server::shellQuote(url),
                       " etcdctl snapshot save rescue");
  return base::text(what, " — do not stop this member, because its memory may be the ",
                    "last copy; save a snapshot now with `", save, "`; then replace the ",
                    "member, or stop it and restore that snapshot if no other member ",
                    "has the data");
}

std::string describeTakeover(const Flags& flags) {
  return base::text("--data-dir ", flags.dataDir, " now names another directory than ",
                    "the one to which this member writes, so the next start would not ",
                    "find its data — move or mount the member's directory back before ",
                    "you stop the member");
}

}  // namespace

WatchedDirectory::WatchedDirectory(std::unique_ptr<fs::Directory> inner,
                                   const Flags& flags, raft::Logger log,
                                   server::ErrorFiles errorFiles)
    : inner_(std::move(inner)),
      flags_(flags),
      log_(std::move(log)),
      errorFiles_(std::move(errorFiles)),
      descriptor_(openDescriptor(flags.dataDir)) {
  ::flock(descriptor_, LOCK_SH | LOCK_NB);  // for isWatchedByMember()
  if (const auto names = inner_->names()) {
    for (const std::string& name : *names) remember(name);
  }
}

WatchedDirectory::~WatchedDirectory() {
  if (descriptor_ >= 0) ::close(descriptor_);
}

void WatchedDirectory::check() {
  if (const auto name = findDeletedFile()) {
    isDataDeleted_ = true;
    log_(raft::Level::Failure, describeDeletion(flags_, *name));
  } else if (isPathTakenOver()) {
    isDataDeleted_ = true;
    log_(raft::Level::Failure, describeTakeover(flags_));
  } else if (isDataDeleted_ && namesOnDisk(*inner_)) {  // a failed search finds nothing
    isDataDeleted_ = false;
    log_(raft::Level::Info,
         base::text("the data in the directory ", flags_.dataDir, " is complete again"));
  }
}

bool WatchedDirectory::isPathTakenOver() const {
  struct stat own = {};
  struct stat named = {};
  return ::fstat(descriptor_, &own) == 0 && ::stat(flags_.dataDir.c_str(), &named) == 0 &&
         (own.st_dev != named.st_dev || own.st_ino != named.st_ino);
}

// If only a temporary file is missing, the stored data is intact, and a member that
// continued would acknowledge writes that no file has.
bool WatchedDirectory::mayContinueAfter(fs::Error error) {
  if (error != kNotFound) return false;
  const auto name = findDeletedFile();
  if (!name || !isSegmentName(*name)) return false;
  if (inner_->open(*name).error() != kNotFound) return false;
  isDataDeleted_ = true;
  logOnce("deletion", describeDeletion(flags_, *name));
  return true;
}

void WatchedDirectory::logOnce(const std::string& subject, const std::string& line) {
  {
    const csp::MutexLock lock(lock_);
    if (!logged_.insert(subject).second) return;
  }
  log_(raft::Level::Failure, line);
}

// The member may purge a file or start a segment during a search. The second search
// begins after that change, and so does not report the same file.
std::optional<std::string> WatchedDirectory::findDeletedFile() {
  const std::vector<std::string> first = findMissingFiles();
  if (first.empty()) return std::nullopt;
  const auto found = std::ranges::find_first_of(first, findMissingFiles());
  return found == first.end() ? std::nullopt : std::optional(*found);
}

std::vector<std::string> WatchedDirectory::findMissingFiles() {
  const std::vector<std::string> needed = neededForStart(stored());
  if (needed.empty()) return {};
  // The log locks its newest segment, so a file of that name without a lock is a copy.
  if (isSegmentName(needed.front()) && inner_->open(needed.front())) return {needed[0]};
  return findAbsentFiles();
}

std::vector<std::string> WatchedDirectory::findAbsentFiles() const {
  std::vector<std::string> needed = neededForStart(stored());
  const auto names = namesOnDisk(*inner_);
  if (!names) return {};
  std::erase_if(needed, [&](const std::string& name) {
    return std::ranges::binary_search(*names, name);
  });
  return needed;
}

// The purge of old segments fails if the log has a gap.
fs::Result<std::vector<std::string>> WatchedDirectory::names() const {
  const auto names = namesOnDisk(*inner_);
  if (!names) return names.error();
  std::set<std::string> all = stored();
  std::erase_if(all, [](const std::string& name) { return !isSegmentName(name); });
  all.insert(names->begin(), names->end());
  return std::vector<std::string>(all.begin(), all.end());
}

// A caller takes a missing state file for a snapshot that never had one, and a witness
// would then send that snapshot without its database.
fs::Result<fs::FilePtr> WatchedDirectory::open(const std::string& name) {
  auto file = inner_->open(name);
  if (file.error() != kNotFound || !name.ends_with(".snap.db")) return file;
  const std::string snapshot = name.substr(0, name.rfind('.'));
  const std::set<std::string> all = stored();
  if (!all.contains(name) || !all.contains(snapshot)) return file;
  logOnce(name, base::text("cannot send the snapshot ", snapshot, ", because its data ",
                           "has been deleted — a member that needs this snapshot cannot ",
                           "catch up until another member leads"));
  return make_error_code(std::errc::io_error);
}

fs::Result<fs::FilePtr> WatchedDirectory::create(const std::string& name) {
  auto file = inner_->create(name);
  if (mayContinueAfter(file.error())) {
    file = fs::FilePtr(std::make_unique<DiscardedFile>());
  }
  if (file) remember(name);
  return file;
}

bool WatchedDirectory::hasLostState(const std::string& snapshot) const {
  if (!stored().contains(snapshot + ".db")) return false;
  const auto names = namesOnDisk(*inner_);
  return names && !std::ranges::binary_search(*names, snapshot + ".db");
}

// The member never reads a temporary file again, but it needs any other file. A start
// would take a snapshot without its state file for the snapshot of an empty store.
fs::Error WatchedDirectory::rename(const std::string& from, const std::string& to) {
  const fs::Error notFound = make_error_code(kNotFound);
  if (isSnapshotName(to) && hasLostState(to) && !mayContinueAfter(notFound)) {
    return errorFiles_.record(notFound, base::text(flags_.dataDir, "/", to, ".db"));
  }
  forget(from);
  const fs::Error error = inner_->rename(from, to);
  if (error && !(from.ends_with(".tmp") && mayContinueAfter(error))) return error;
  remember(to);
  return {};
}

fs::Error WatchedDirectory::remove(const std::string& name) {
  const bool wasStored = forget(name);
  const fs::Error error = inner_->remove(name);
  return wasStored && error == kNotFound ? fs::Error() : error;
}

fs::Error WatchedDirectory::sync() {
  const fs::Error error = inner_->sync();
  return mayContinueAfter(error) ? fs::Error() : error;
}

void WatchedDirectory::remember(const std::string& name) {
  const bool isWatched = isSegmentName(name) || isSnapshotName(name) ||
                         wal::isOwnName(name, ".snap.db") || name == kIdentityFile;
  const csp::MutexLock lock(lock_);
  if (isWatched) stored_.insert(name);
}

bool WatchedDirectory::forget(const std::string& name) {
  const csp::MutexLock lock(lock_);
  return stored_.erase(name) > 0;
}

std::set<std::string> WatchedDirectory::stored() const {
  const csp::MutexLock lock(lock_);
  return stored_;
}

bool isWatchedByMember(const std::string& path) {
  const int descriptor = openDescriptor(path);
  if (descriptor < 0) return false;
  const bool isLocked =
      ::flock(descriptor, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
  ::close(descriptor);
  return isLocked;
}

}  // namespace raftdaemon
