// Listener: runs an HTTP server on an address. Tested by rafthttp/handler_test.cpp.
#pragma once

#include <memory>
#include <string>

#include "base/result.hpp"
#include "csp/machine.hpp"
#include "csp/recv_channel.hpp"
#include "rafthttp/http.hpp"

namespace rafthttp {

/// Serves requests on its own threads, from its creation until its destruction.
class Listener {
 public:
  /// Starts `server` at `url`; port 0 selects a free port. Fails with
  /// std::errc::address_in_use if the port is taken.
  static base::Result<std::unique_ptr<Listener>> open(
      const std::string& url, std::unique_ptr<httplib::Server> server);

  ~Listener();  ///< Waits for the responses that are in flight.

  int port() const { return port_; }  ///< Returns the port that the server listens on.

  /// Returns a channel that receives the error when accept() fails permanently. The
  /// listener does not recover from that error.
  csp::RecvChannel<Error> ended() const { return ended_; }

 private:
  Listener(std::unique_ptr<httplib::Server> server, int port);
  void listen();

  std::unique_ptr<httplib::Server> server_;
  int port_;
  const csp::Channel<Error> ended_ = csp::Channel<Error>::make(1, "ended");
  csp::Atomic<bool> isOver_ = false;
  csp::Thread thread_;
};

}  // namespace rafthttp
