// Session: the calls of one client's connection, each on a stream of its own.
//
//   headers, data ──> Stream ──> Call ──> whoever does it
//   headers, data, trailers <── Stream <── Letter <──┘
//
// Bytes in, bytes out: it knows no socket, and no thread but its server's.
//
// Tested by grpc/server_test.cpp, grpc/floods_test.cpp and grpc/session_fuzz.cpp.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "grpc/http2.hpp"
#include "grpc/mailbox.hpp"

namespace grpc {

/// The server's side.
class Session {
 public:
  /// `handle` outlives it.
  Session(std::shared_ptr<Account> account, std::shared_ptr<Mailbox> mailbox,
          const Handle& handle);
  Session(const Session&) = delete;

  bool take(std::string_view bytes);  ///< from the client; false: hang up
  bool give(std::string& out);        ///< to the client; false: hang up when it is sent
  void deliver(Letter letter);        ///< from a call
  void expire(csp::TimePoint now);    ///< ends the calls whose time is over

  std::uint64_t answered() const { return answered_; }  ///< bytes of messages, so far

 private:
  struct Stream {
    ~Stream() {
      if (exchange) exchange->isOver = true;
    }

    std::shared_ptr<Exchange> exchange;
    std::size_t headerBytes = 0;
    bool isGrpc = false;
    bool isWhole = false;  // its message; it is no longer ours to change
    csp::TimePoint deadline = csp::TimePoint::max();
    std::list<Letter> unsent = {};
    std::size_t sent = 0;               // of the first of them
    bool hasBegun = false;              // our headers are on their way
    std::optional<Status> status = {};  // nothing comes after what is unsent
  };
  struct Callbacks;

  Stream* find(std::int32_t id);
  void begin(std::int32_t id);
  bool takeHeader(Stream& stream, std::string_view name, std::string_view value);
  void takeData(Stream& stream, std::string_view bytes);
  bool takeFrame(const nghttp2_frame& frame);
  void handOut();
  void end(Stream& stream, Status status);
  void respond(Stream& stream);
  ssize_t fill(Stream& stream, char* buffer, std::size_t room, std::uint32_t& flags);

  const std::shared_ptr<Account> account_;
  const std::shared_ptr<Mailbox> mailbox_;
  const Handle& handle_;
  const Limits& limits_;
  std::map<std::int32_t, Stream> streams_;
  std::deque<std::weak_ptr<Exchange>> waiting_;  // for their client to read
  unsigned resets_ = 0;                          // in this second
  csp::TimePoint second_ = {};
  std::uint64_t answered_ = 0;
  Http2 http2_{nullptr, &nghttp2_session_del};
};

}  // namespace grpc
