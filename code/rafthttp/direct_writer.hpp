// DirectWriter: lets a sender write a small message itself, without waking a thread.
//
// A stream's own thread exists because a write can block. A small write to a socket that
// has free buffer space does not block, and it costs less than the hand-off.
//
// Invariants:
// - A direct write never overtakes a message that the same sender has queued.
// - Messages are written in the order in which the connection's codec has encoded them.
//
// etcd always hands off, because waking a goroutine is cheap. Tested by
// rafthttp/direct_writer_test.cpp.
#pragma once

#include <cstddef>

#include "csp/thread_safety.hpp"
#include "rafthttp/stream.hpp"

namespace rafthttp {

/// Shares the connection of a StreamWriter with the senders. Any thread may call it.
class DirectWriter {
 public:
  /// Encoding and encrypting a larger message would delay the sender for too long.
  static constexpr std::size_t kMaxMessageBytes = 32U << 10U;

  explicit DirectWriter(StreamWriter& writer) : writer_(writer) {}

  /// Calls StreamWriter::writeTo. Until that call returns, tryWrite() may also use
  /// `write` and `codec`. `socket` is the destination of `write`, or -1 if it is unknown.
  void writeTo(const StreamWriter::Write& write, Codec& codec, int socket);

  /// Writes `m` on the calling thread, and returns true. Returns false if the caller must
  /// queue `m`, because `m` is large, or the connection is busy, congested or broken.
  bool tryWrite(const Message& m);

 private:
  class Connection;

  StreamWriter& writer_;
  csp::AnnotatedMutex lock_;  // never held while a write can block
  Connection* newest_ RAFT_GUARDED_BY(lock_) = nullptr;
};

}  // namespace rafthttp
