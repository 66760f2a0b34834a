// As much of HTTP as curl needs: one small request per connection. No call waits, so a
// slow client cannot delay Raft's ticks.
#pragma once

#include <unistd.h>

#include <cstring>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "network.hpp"

namespace driver {

constexpr std::size_t kMaxRequestBytes = 8192;
constexpr auto kRequestTimeout = 5s;

struct Request {
  int fd;
  Clock::time_point deadline = Clock::now() + kRequestTimeout;
  std::string received = {}, method = {}, path = {}, body = {};

  /// Reads what has arrived, and returns whether the request is complete.
  bool read() {
    char bytes[kMaxRequestBytes];
    const ssize_t size = recv(fd, bytes, sizeof bytes, MSG_DONTWAIT);
    if (size > 0) received.append(bytes, bytes + size);
    const std::size_t end = received.find("\r\n\r\n");
    if (end == std::string::npos) return false;
    const std::string head = received.substr(0, end);
    std::istringstream(head) >> method >> path;
    body = received.substr(end + 4);
    if (strcasestr(head.c_str(), "\nTransfer-Encoding:")) return false;  // not supported
    const char* length = strcasestr(head.c_str(), "\nContent-Length:");
    return !length ||
           body.size() >= std::strtoul(std::strchr(length, ':') + 1, nullptr, 10);
  }

  /// Sends the response, and closes the connection.
  void respond(int status, const std::string& text) const {
    const std::string response =
        base::text("HTTP/1.0 ", status,
                   " \r\nContent-Type: text/plain\r\nContent-Length: ", text.size(),
                   "\r\n\r\n", text);
    send(fd, response.data(), response.size(), MSG_NOSIGNAL | MSG_DONTWAIT);
    close(fd);
  }
};

class HttpServer {
 public:
  explicit HttpServer(int port) : fd_(bindLoopback(SOCK_STREAM, port)) {
    listen(fd_, SOMAXCONN);
  }

  /// Returns the requests that have become complete. The caller must respond to each.
  std::vector<Request> receive() {
    if (const int fd = accept(fd_, nullptr, nullptr); fd >= 0)
      incomplete_.push_back({fd});
    std::vector<Request> complete;
    for (Request& request : std::exchange(incomplete_, {})) {
      const bool isComplete = request.read();
      if (request.received.size() > kMaxRequestBytes) {
        request.respond(413, base::text("Send at most ", kMaxRequestBytes, " bytes.\n"));
      } else if (isComplete) {
        complete.push_back(request);
      } else if (Clock::now() > request.deadline) {
        request.respond(408, "Send a complete request, with a Content-Length.\n");
      } else {
        incomplete_.push_back(request);
      }
    }
    return complete;
  }

 private:
  int fd_;
  std::vector<Request> incomplete_;
};

}  // namespace driver
