// Receives a leader's database into a file, and opens a stored database for sending.
// Tested by server/storage/state_files_test.cpp.
#include "server/storage/state_files.hpp"

#include <tuple>
#include <utility>

#include "base/crc32c.hpp"
#include "base/endian.hpp"
#include "base/text.hpp"
#include "csp/timer.hpp"
#include "rafthttp/error.hpp"
#include "snap/snapshotter.hpp"
#include "snap/state_file.hpp"

namespace server {

using base::Error;
using base::Result;
using rafthttp::ArrivingState;

namespace {

constexpr const char* kArriving = "arriving.db";  // the name during the transfer
constexpr std::uint64_t kRoomForTheLog = 128U << 20U;
constexpr std::chrono::seconds kPause{1};  // or etcd would retry immediately

std::uint64_t numberIn(std::string_view bytes, std::size_t at, std::size_t size) {
  return base::readLittleEndian(bytes.substr(at, size));
}

}  // namespace

// A page has a 16-byte header. In the first page, the fields after it include a magic
// number, the page size and the number of pages.
std::optional<std::uint64_t> databaseSize(std::string_view beginning) {
  constexpr std::uint64_t kMagic = 0xed0cdaedU;
  if (beginning.size() < 64 || numberIn(beginning, 16, 4) != kMagic) return std::nullopt;
  return numberIn(beginning, 24, 4) * numberIn(beginning, 56, 8);
}

class StateFiles::Arriving final : public ArrivingState {
 public:
  Arriving(StateFiles& files, raftpb::Message m, fs::FilePtr file)
      : files_(files), m_(std::move(m)), file_(std::move(file)) {}
  ~Arriving() override {
    if (!isKept_) std::ignore = files_.directory_.remove(kArriving);
  }

  Error add(std::string_view piece) override {
    Error error = file_->write(end_, piece);
    end_ += piece.size();
    checksum_ = base::crc32c(checksum_, piece);
    if (!error && size_ == 0 && end_ >= kBeginning) error = makeRoom();
    if (error) {
      files_.tell(size_, error);
      (void)csp::after(kPause).recv();
    }
    return error;
  }

  Error finish() override {
    if (const Error error = file_->sync()) return error;
    if (!files_.isWanted(m_)) return std::make_error_code(std::errc::operation_canceled);
    file_.reset();  // the Ready thread opens it next
    files_.tell(size_, {});
    files_.remember(m_.snapshot->metadata, checksum());
    const Error error =
        snap::adoptState(files_.directory_, kArriving, m_.snapshot->metadata);
    isKept_ = !error;
    return error;
  }

 private:
  static constexpr std::size_t kBeginning = 64;

  // A file that is shorter than its first page announces ends with reserved zeros.
  std::optional<std::uint32_t> checksum() const {
    return end_ >= size_ ? std::optional(checksum_) : std::nullopt;
  }

  // The log needs free space too, or the member would stop.
  Error makeRoom() {
    const Result<std::string> beginning = file_->read(0, kBeginning);
    if (!beginning) return beginning.error();
    size_ = databaseSize(*beginning).value_or(end_);
    if (size_ <= end_) return {};
    const Error error = file_->resize(size_ + kRoomForTheLog);
    return error ? error : file_->resize(size_);
  }

  StateFiles& files_;
  const raftpb::Message m_;
  fs::FilePtr file_;
  bool isKept_ = false;
  std::uint32_t checksum_ = 0;  // of the bytes up to end_
  std::uint64_t end_ = 0;
  std::uint64_t size_ = 0;  // in bytes; 0 until it is known
};

StateFiles::StateFiles(fs::Directory& directory, std::shared_ptr<const raft::Storage> log,
                       raft::Logger logger)
    : directory_(directory), log_(std::move(log)), logger_(std::move(logger)) {
  std::ignore = directory_.remove(kArriving);  // left by an interrupted transfer
}

// Older state files can be removed: a state is useless without the entries that follow
// it, and those entries were discarded when a newer snapshot was installed.
Result<std::unique_ptr<ArrivingState>> StateFiles::receive(const raftpb::Message& m) {
  if (m.snapshot->data.empty()) return Error(rafthttp::Errc::IncompatibleVersion);
  if (!isWanted(m)) return std::make_error_code(std::errc::operation_canceled);
  auto file = directory_.create(kArriving);
  if (!file && file.error() == std::errc::file_exists) {
    return std::make_error_code(std::errc::device_or_resource_busy);
  }
  if (!file) return file.error();
#if STAGE >= DATABASE_FILE
  if (!makesItsOwn_)
    std::ignore = snap::removeStatesBefore(directory_, log_->snapshot()->metadata);
#else
  std::ignore = snap::removeStatesBefore(directory_, log_->snapshot()->metadata);
#endif
  return std::unique_ptr<ArrivingState>(
      std::make_unique<Arriving>(*this, m, *std::move(file)));
}

// The receiver computes its checksum from the bytes that arrive, so it would accept a
// file that was damaged on this member's disk.
Result<fs::FilePtr> StateFiles::open(const raftpb::SnapshotMetadata& snapshot) {
  const Error error = snap::Snapshotter(directory_).verify(snapshot);
  Result<fs::FilePtr> state = snap::openState(directory_, snapshot);
#if STAGE >= DATABASE_FILE
  if (makesItsOwn_ && state && !*state) {
    return std::make_error_code(std::errc::no_such_file_or_directory);
  }
#endif
  if (!state || !*state) return state;
  if (!error || error == std::errc::no_such_file_or_directory) return state;
  if (error == std::errc::device_or_resource_busy) return error;  // another transfer
  logger_(raft::Level::Failure,
          base::text("not sending the snapshot at entry ", snapshot.index, ": ",
                     error.message(), "; check the disk, and restart this member"));
  (void)csp::after(kPause).recv();
  return error;
}

// adoptState keeps an existing file, whose bytes may differ from those that have arrived.
void StateFiles::remember(const raftpb::SnapshotMetadata& snapshot,
                          std::optional<std::uint32_t> checksum) {
  const Result<bool> exists = snap::hasState(directory_, snapshot);
  if (exists && *exists) return;
  const csp::MutexLock lock(lock_);
  received_ = snapshot;
  receivedChecksum_ = exists ? checksum : std::nullopt;
}

std::optional<std::uint32_t> StateFiles::checksumOf(
    const raftpb::SnapshotMetadata& snapshot) {
  const csp::MutexLock lock(lock_);
  return received_ == snapshot ? receivedChecksum_ : std::nullopt;
}

// Raft would ignore a stale snapshot, and its file would never be removed.
bool StateFiles::isWanted(const raftpb::Message& m) const {
  const raftpb::HardState known = log_->initialState().hardState;
  return m.term >= known.term && m.snapshot->metadata.index > known.commit;
}

void StateFiles::tell(std::uint64_t size, Error why) {
  const csp::MutexLock lock(lock_);
  if (std::exchange(told_, why) == why || !why) return;
  constexpr std::uint64_t kMegabyte = 1U << 20U;
  const std::uint64_t databaseMb = (size + kMegabyte - 1) / kMegabyte;
  const std::uint64_t logMb = kRoomForTheLog / kMegabyte;
  logger_(raft::Level::Failure,
          base::text("cannot store the leader's database: ", why.message(), " — ",
                     databaseMb + logMb, " MiB of disk space must be free (", databaseMb,
                     " MiB for the database and ", logMb,
                     " MiB for the log); the leader retries automatically"));
}

}  // namespace server
