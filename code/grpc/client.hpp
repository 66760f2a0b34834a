// Client: a gRPC client for tests and benchmarks. It makes calls on one connection
// without TLS, and does all its I/O on the caller's thread.
//
// Tested by grpc/server_test.cpp.
#pragma once

#include <poll.h>

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "grpc/http2.hpp"
#include "grpc/socket.hpp"
#include "grpc/status.hpp"

namespace grpc {

/// The status and the messages that the server returned for a call.
struct Reply {
  Status status = {Code::Unavailable, "the stream has ended without a status"};
  std::vector<std::string> messages = {};
};

/// A gRPC client with one connection. Only one thread may use it at a time.
class Client {
 public:
  using Headers = std::map<std::string, std::string>;  ///< Extra request headers.
  using Replied = std::function<void(Reply)>;          ///< Runs once, when a call ends.

  /// Connects to the server at `url`.
  static base::Result<std::unique_ptr<Client>> open(const std::string& url);

  /// Starts a call. The next write() sends the request.
  void ask(const std::string& method, std::string_view message, Replied replied,
           const Headers& headers = {});

  /// Processes the bytes that have arrived. Returns false if the connection has closed,
  /// which ends all calls.
  bool read();
  bool write();  ///< Sends pending bytes. Returns false if the connection has closed.
  pollfd waited() const;  ///< Returns the events to poll() for before read() or write().

  /// Makes a call and blocks until the call has ended.
  Reply call(const std::string& method, std::string_view message,
             const Headers& headers = {});

#if STAGE >= LEASE
  /// Receives each message as soon as it arrives.
  using Heard = std::function<void(std::string_view)>;

  /// Starts a call in which the client can send further messages. Returns the stream ID.
  std::int32_t begin(const std::string& method, std::string_view message, Heard heard,
                     Replied replied, const Headers& headers = {});

  /// Queues another message on the stream.
  void say(std::int32_t stream, std::string_view message);

  void finish(std::int32_t stream);  ///< Closes the client's side of the stream.

  /// Writes, waits at most `milliseconds` for the socket, and reads. Returns false if the
  /// connection has closed.
  bool work(int milliseconds);

#endif
 private:
  struct Stream {
    std::string unsent;
    Replied replied;
    std::string came = {};
    Reply reply = {};
#if STAGE >= LEASE
    Heard heard = {};
    bool goesOn = false;
#endif
  };
  struct Callbacks;
  explicit Client(int fd);
  bool endAll();

  Socket socket_;
  std::map<std::int32_t, Stream> streams_;
  Http2 http2_{nullptr, &nghttp2_session_del};
};

}  // namespace grpc
