// The wire protocol: writes the lines that a node reads, and parses and validates the
// lines that it writes. Tested by protocol_test.cpp.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "raftcheck/core/json.hpp"
#include "raftcheck/core/recording.hpp"

namespace raftcheck::core {

/// A node's durable data: JSON values by their keys, which are still escaped.
using Records = std::map<std::string, std::string>;

/// One valid line of a node's output.
struct Output {
  enum class Kind { InitOk, Store, Sync, Done, Message, Reply };

  Kind kind = Kind::Sync;
  int to = 0;            ///< The node of a message, or the client of a reply.
  int forwardedFor = 0;  ///< The client that a forwarded request names as `src`, or 0.
  std::string type = {};
  std::string key = {};
  std::string json = {};  ///< The body of a message or reply, or a stored value.
  std::int64_t inReplyTo = 0;
  std::optional<std::int64_t> code = {};
  std::optional<std::int64_t> value = {};
  Features features = {};
  std::optional<Millis> wake = {};
  std::optional<State> state = {};
};

/// Parses one line of `node`, a member of a cluster of `nodes`. Returns an empty string,
/// or the violation as the rest of a sentence that starts with the node's name.
std::string parseOutput(JsonDocument& document, std::string_view line, int node,
                        int nodes, Output& output);

/// Returns "n0" for node 0.
std::string nodeName(int node);
/// Returns "c1" for client 1, which is the first client.
std::string clientName(int client);
/// Returns the `type` of a request.
std::string_view typeOf(const Request& request);
/// Returns the `role` of a state report.
std::string_view roleName(State::Role role);

/// Returns the body of `init`.
std::string initBody(int node, int nodes, std::uint32_t seed, const Records& records);
/// Returns the body of a client's request.
std::string requestBody(const Request& request, std::int64_t msgId);
/// Returns the line that delivers `body` to `node`.
std::string inputLine(std::string_view from, int node, Millis now, std::string_view body);

}  // namespace raftcheck::core
