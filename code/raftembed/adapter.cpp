// Calls the state machine, and streams its snapshots to and from files. Tested by
// raftembed/adapter_test.cpp.
#include "raftembed/adapter.hpp"

#include <exception>
#include <istream>
#include <ostream>
#include <streambuf>
#include <utility>

#include "base/text.hpp"

namespace raftembed {
namespace {

// The line covers bytes 16 to 19, in which server::StateFiles looks for bbolt's magic
// number, so the user's data cannot be mistaken for a database.
constexpr std::string_view kSnapshotMark = "raftembed snapshot 1\n";
constexpr std::size_t kBufferBytes = 64U << 10U;
constexpr const char* kUnknownFormat =
    " has an unknown format; run the same release of the same program on all replicas";

class FileWriter final : public std::streambuf {
 public:
  explicit FileWriter(fs::File& file) : file_(file) { reset(); }

  int sync() override {
    const std::string_view bytes(pbase(), pptr());
    if (!error) error = file_.write(size, bytes);
    size += bytes.size();
    reset();
    return error ? -1 : 0;
  }

  base::Error error;
  std::uint64_t size = 0;

 private:
  int_type overflow(int_type c) override {
    if (sync() != 0) return traits_type::eof();
    return c == traits_type::eof() ? 0 : sputc(traits_type::to_char_type(c));
  }
  void reset() { setp(buffer_.data(), buffer_.data() + buffer_.size()); }

  fs::File& file_;
  std::string buffer_ = std::string(kBufferBytes, '\0');
};

class FileReader final : public std::streambuf {
 public:
  explicit FileReader(const fs::File& file) : file_(file) {}

  base::Error error;

 private:
  int_type underflow() override {
    base::Result<std::string> bytes = file_.read(offset_, kBufferBytes);
    if (!bytes) error = bytes.error();
    if (error || bytes->empty()) return traits_type::eof();
    buffer_ = *std::move(bytes);
    offset_ += buffer_.size();
    setg(buffer_.data(), buffer_.data(), buffer_.data() + buffer_.size());
    return traits_type::to_int_type(buffer_.front());
  }

  const fs::File& file_;
  std::string buffer_;
  std::uint64_t offset_ = 0;
};

}  // namespace

void Adapter::apply(const raftpb::Entry& entry) {
  const std::optional<Entry> decoded = decode(entry.data.view());
  if (!decoded) return fail(base::text("log entry ", entry.index, kUnknownFormat));
  callStateMachine("StateMachine::apply", [&] {
    onApplied_(*decoded, stateMachine_.apply(decoded->command));
    return true;
  });
}

void Adapter::restore(std::string_view state) {
  if (!state.empty()) fail(base::text("the snapshot", kUnknownFormat));
}

snap::WriteState Adapter::saveFile() const {
  writer_ = std::make_shared<StateMachine::SnapshotWriter>();
  callStateMachine("StateMachine::snapshot", [&] {
    *writer_ = stateMachine_.snapshot();
    return *writer_ != nullptr;
  });
  return [this, writer = writer_](fs::File& file) {
    return write(std::exchange(*writer, nullptr), file);
  };
}

base::Error Adapter::write(const StateMachine::SnapshotWriter& writer,
                           fs::File& file) const {
  FileWriter buffer(file);
  std::ostream out(&buffer);
  out << kSnapshotMark;
  // The server reports a disk error, for which the writer is not to blame.
  call("the SnapshotWriter", [&] { return (writer(out) && out) || buffer.error; });
  if (buffer.sync() != 0) return buffer.error;
  snapshotBytes_ = buffer.size;
  return error();
}

base::Error Adapter::restoreFile(const fs::File& state) {
  const base::Result<std::uint64_t> size = state.size();
  if (!size) return size.error();
  snapshotBytes_ = *size;
  FileReader buffer(state);
  std::istream in(&buffer);
  std::string mark(kSnapshotMark.size(), '\0');
  in.read(mark.data(), std::ssize(mark));
  if (buffer.error) return buffer.error;
  if (mark != kSnapshotMark) fail(base::text("the snapshot", kUnknownFormat));
  // To the state machine, a disk error looks like the end of the snapshot.
  callStateMachine("StateMachine::restore",
                   [&] { return stateMachine_.restore(in) || buffer.error; });
  return buffer.error ? buffer.error : error();
}

// Calls the user's code unless the adapter has failed, and records a failure.
void Adapter::call(const char* name, const std::function<bool()>& function) const {
  if (error()) return;
  std::string what = " has failed";
  try {
    if (function()) return;
  } catch (const std::exception& exception) {
    what = base::text(" has thrown \"", exception.what(), "\"");
  } catch (...) {
    what = " has thrown an exception";
  }
  fail(base::text(name, what, "; fix the cause, and open the replica again"));
}

void Adapter::callStateMachine(const char* name,
                               const std::function<bool()>& function) const {
  caller_ = std::this_thread::get_id();
  call(name, function);
  caller_ = std::thread::id();
}

void Adapter::fail(const std::string& message) const {
  const csp::MutexLock lock(lock_);
  if (failure_.empty()) failure_ = message;
}

std::string Adapter::failure() const {
  const csp::MutexLock lock(lock_);
  return failure_;
}

base::Error Adapter::error() const {
  if (failure().empty()) return {};
  return std::make_error_code(std::errc::state_not_recoverable);
}

}  // namespace raftembed
