// The responses and the request timeout that all HTTP routes share. Tested by
// kv/api_test.cpp.
#pragma once

#include <chrono>
#include <string>

#include "csp/context.hpp"
#include "raftnet/http_server.hpp"

namespace raftnet {

/// The time that a request may take: 5 seconds plus two default election timeouts.
inline constexpr std::chrono::seconds kRequestTimeout{7};

/// A context that ends kRequestTimeout after a request arrived. A batch uses the deadline
/// of its first request, which has waited longest.
struct Deadline {
  explicit Deadline(csp::TimePoint arrival)
      : timeout(csp::withDeadline({}, arrival + kRequestTimeout)) {}
  explicit Deadline(const HttpRequest& first) : Deadline(first.came) {}
  ~Deadline() { timeout.cancel(); }
  Deadline(const Deadline&) = delete;

  const csp::Cancellable timeout;
  const csp::Context& ctx = timeout.context;
};

/// Returns a plain-text response whose body is `text` and a newline.
inline HttpResponse textResponse(int status, const std::string& text) {
  return {.status = status, .body = text + "\n"};
}

/// Returns a JSON response whose body is `text` and a newline.
inline HttpResponse jsonResponse(int status, const std::string& text) {
  return {.status = status, .body = text + "\n", .type = "application/json"};
}

/// Returns the 404 response for an unknown path or method.
inline HttpResponse notFound() {
  return textResponse(404, "unknown path or method; GET / lists the routes");
}

/// Returns the response for a request whose body exceeds the server's limit.
inline HttpResponse bodyTooLarge() {
  return textResponse(413, "the request is too large");
}

/// Returns the response for a request for which the server has no capacity now.
inline HttpResponse serverOverloaded() {
  return textResponse(429, "too many requests; retry later");
}

/// Returns 204 if there is no error, and otherwise 503 with the error's message. After a
/// 503, a write may or may not have been applied.
inline HttpResponse responseFor(base::Error error) {
  if (error == std::errc::no_buffer_space) {  // the apply queue is full
    return textResponse(503, "raft proposal dropped");
  }
  return error ? textResponse(503, error.message()) : HttpResponse{.status = 204};
}

}  // namespace raftnet
