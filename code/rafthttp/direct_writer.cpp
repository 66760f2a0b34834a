// Takes turns with a stream's thread. Tested by rafthttp/direct_writer_test.cpp.
#include "rafthttp/direct_writer.hpp"

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include "raftpb/codec.hpp"

namespace rafthttp {
namespace {

// Linux reports a socket as writable while a third of its send buffer is free. The
// kernel's bookkeeping can double a message's size, so an eighth leaves a margin.
bool hasSpaceFor(int socket, std::size_t bytes) {
  int bufferBytes = 0;
  socklen_t size = sizeof(bufferBytes);
  if (::getsockopt(socket, SOL_SOCKET, SO_SNDBUF, &bufferBytes, &size) != 0) return false;
  pollfd space{.fd = socket, .events = POLLOUT, .revents = 0};
  return bytes <= static_cast<std::size_t>(bufferBytes) / 8 && ::poll(&space, 1, 0) == 1;
}

bool setNonBlocking(int socket, bool isOn) {
  int value = isOn ? 1 : 0;
  return ::ioctl(socket, FIONBIO, &value) == 0;
}

}  // namespace

// The stream's thread uses this object as its codec. The connection therefore belongs to
// that thread from its first encode() until its write() has returned.
class DirectWriter::Connection final : public Codec {
 public:
  Connection(csp::AnnotatedMutex& lock, const StreamWriter::Write& write, Codec& codec,
             int socket)
      : lock_(lock), write_(write), codec_(codec), socket_(socket) {}

  void encode(const Message& m, std::string& out) override {
    csp::MutexLock lock(lock_);
    isBusy_ = true;
    lock.unlock();
    codec_.encode(m, out);
  }
  std::optional<Message> decode(Incoming& in) override { return codec_.decode(in); }

  bool write(std::string_view bytes) {
    if (isBroken_ || !write_(bytes)) return false;
    const csp::MutexLock lock(lock_);
    isBusy_ = false;
    return true;
  }

  // The caller holds the lock. After a failure, the queued message wakes the stream's
  // thread, which ends the connection.
  bool tryWrite(const Message& m, std::size_t size) {
    if (isBusy_ || isBroken_ || !hasSpaceFor(socket_, size)) return false;
    std::string bytes;
    codec_.encode(m, bytes);
    // If the kernel is short of memory, even a socket with space would block.
    isBroken_ = !setNonBlocking(socket_, true) || !write_(bytes) ||
                !setNonBlocking(socket_, false);
    return !isBroken_;
  }

 private:
  csp::AnnotatedMutex& lock_;
  const StreamWriter::Write& write_;
  Codec& codec_;
  const int socket_;
  bool isBusy_ = false;
  bool isBroken_ = false;  // changes only while isBusy_ is false
};

void DirectWriter::writeTo(const StreamWriter::Write& write, Codec& codec, int socket) {
  Connection connection(lock_, write, codec, socket);
  {
    const csp::MutexLock lock(lock_);
    newest_ = &connection;
  }
  writer_.writeTo([&](std::string_view bytes) { return connection.write(bytes); },
                  connection);
  const csp::MutexLock lock(lock_);
  if (newest_ == &connection) newest_ = nullptr;
}

// A queued message ends the wait of the stream's thread at once. If that thread is
// waiting, it has therefore written all earlier messages.
bool DirectWriter::tryWrite(const Message& m) {
  const std::size_t size = raftpb::encodedSize(m);
  if (size > kMaxMessageBytes) return false;
  if (writer_.messages().waitingReceivers() == 0) return false;
  const csp::MutexLock lock(lock_);
  return newest_ != nullptr && newest_->tryWrite(m, size);
}

}  // namespace rafthttp
