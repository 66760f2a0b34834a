// Client: the other side, for tests and for measuring. It makes calls on one connection,
// without TLS, on the thread that asks it to.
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

/// All that came back.
struct Reply {
  Status status = {Code::Unavailable, "the stream has ended without a status"};
  std::vector<std::string> messages = {};
};

/// For one thread at a time.
class Client {
 public:
  using Headers = std::map<std::string, std::string>;  ///< besides gRPC's own
  using Replied = std::function<void(Reply)>;          ///< is called once for each call

  static base::Result<std::unique_ptr<Client>> open(
      const std::string& url);  ///< connects

  /// Begins a call, which goes out with the next write().
  void ask(const std::string& method, std::string_view message, Replied replied,
           const Headers& headers = {});

  /// What has come. False: the connection has ended, and all calls with it.
  bool read();
  bool write();           ///< what waits; likewise
  pollfd waited() const;  ///< for poll(), until one of the two has something to do

  /// A call, and all that is to be done until it has ended.
  Reply call(const std::string& method, std::string_view message,
             const Headers& headers = {});

#if STAGE >= LEASE
  using Heard = std::function<void(std::string_view)>;  ///< gets each message at once

  /// Begins a call in which we go on talking, and returns its stream.
  std::int32_t begin(const std::string& method, std::string_view message, Heard heard,
                     Replied replied, const Headers& headers = {});
  void say(std::int32_t stream, std::string_view message);  ///< one more
  void finish(std::int32_t stream);                         ///< that was all
  bool work(int milliseconds);  ///< writes, waits so long at most, and reads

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
