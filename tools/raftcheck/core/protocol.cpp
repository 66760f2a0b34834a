#include "raftcheck/core/protocol.hpp"

#include <array>
#include <charconv>

#include "base/text.hpp"
#include "raftcheck/core/node.hpp"

namespace raftcheck::core {
namespace {

using base::text;

constexpr std::int64_t kMaxCompactedEntries = 0x7fffffff;
constexpr std::array<std::string_view, 3> kRoleNames = {"follower", "candidate",
                                                        "leader"};

// Returns the number in a name such as "n2" or "c14", or -1 if the name has another form.
int numberIn(std::string_view name, char prefix) {
  if (name.size() < 2 || name[0] != prefix || name[1] == '-') return -1;
  if (name.size() > 2 && name[1] == '0') return -1;
  int number = -1;
  const char* end = name.data() + name.size();
  return std::from_chars(name.data() + 1, end, number).ptr == end ? number : -1;
}

std::string wrongField(std::string_view what, std::string_view field, const Json& found,
                       std::string_view expected) {
  if (found.kind() == Json::Kind::Missing) {
    return text("wrote ", what, " without `", field, "`, which must be ", expected);
  }
  return text("wrote ", what, " whose `", field, "` is ", excerpt(found.text(), 40),
              "; it must be ", expected);
}

bool isListOrAbsent(const Json& json) {
  return json.isAbsent() || json.kind() == Json::Kind::Array;
}

// A node that has no log yet may omit `log` and `commit`.
std::string parseState(const Json& json, State& state) {
  const auto wrong = [&](std::string_view field, std::string_view expected) {
    return wrongField("a `state`", field, json[field], expected);
  };
  std::size_t role = 0;
  while (role < kRoleNames.size() && json["role"].string() != kRoleNames[role]) ++role;
  if (role == kRoleNames.size()) {
    return wrong("role", R"("leader", "candidate" or "follower")");
  }
  state.role = static_cast<State::Role>(role);
  const auto term = json["term"].integer();
  if (!term) return wrong("term", "an integer");
  state.term = *term;
  state.commit = json["commit"].isAbsent() ? 0 : json["commit"].integer().value_or(-1);
  if (state.commit < 0) return wrong("commit", "the number of committed entries");
  const Json compacted = json["compacted"];
  state.compacted = compacted.isAbsent() ? 0 : compacted.integer().value_or(-1);
  if (state.compacted < 0 || state.compacted > kMaxCompactedEntries) {
    return wrong("compacted", "the number of entries that the snapshot replaces");
  }
  if (!isListOrAbsent(json["log"])) return wrong("log", "a list of terms");
  const std::vector<Json> entries = json["log"].elements();
  state.log.reserve(entries.size());
  for (const Json& entry : entries) {
    const auto entryTerm = entry.integer();
    if (!entryTerm) return wrong("log", "a list of terms, such as [1,1,2]");
    state.log.push_back(*entryTerm);
  }
  return {};
}

std::string parseDone(const Json& body, Output& output) {
  output.kind = Output::Kind::Done;
  output.wake = body["wake"].ceiling();
  if (!output.wake && !body["wake"].isAbsent()) {
    return wrongField("a `done`", "wake", body["wake"],
                      "a time in milliseconds, or null");
  }
  const Json state = body["state"];
  if (state.isAbsent()) return {};
  if (state.kind() != Json::Kind::Object) {
    return wrongField("a `done`", "state", state, "an object");
  }
  return parseState(state, output.state.emplace());
}

std::string parseInitOk(const Json& body, Output& output) {
  output.kind = Output::Kind::InitOk;
  if (body["in_reply_to"].integer() != 1) {
    return wrongField("an `init_ok`", "in_reply_to", body["in_reply_to"],
                      "the `msg_id` of `init`");
  }
  const Json features = body["features"];
  bool isValid = isListOrAbsent(features);
  for (const Json& feature : features.elements()) {
    const auto name = feature.string();
    if (!name) isValid = false;
    if (name == "persistence") output.features.persistence = true;
    if (name == "exactly-once") output.features.exactlyOnce = true;
    if (name == "snapshots") output.features.snapshots = true;
    if (name == "reset") output.features.reset = true;
  }
  if (isValid) return {};
  return wrongField("an `init_ok`", "features", features, "a list of strings");
}

std::string parseForTester(const Json& body, Output& output) {
  if (output.type == "done") return parseDone(body, output);
  if (output.type == "init_ok") return parseInitOk(body, output);
  if (output.type == "sync") return {};
  if (output.type != "store") {
    return text("sent `", excerpt(output.type, 40),
                "` to the tester, which accepts only init_ok, store, sync and done");
  }
  output.kind = Output::Kind::Store;
  const auto key = body["key"].string();
  if (!key) return wrongField("a `store`", "key", body["key"], "a string");
  const Json value = body["value"];
  if (value.kind() == Json::Kind::Missing) {
    return wrongField("a `store`", "value", value, "any JSON, or null to delete the key");
  }
  output.key = *key;
  output.json = value.text();
  return {};
}

std::string parseReply(const Json& body, Output& output) {
  output.kind = Output::Kind::Reply;
  const auto inReplyTo = body["in_reply_to"].integer();
  if (!inReplyTo) {
    return wrongField("a reply", "in_reply_to", body["in_reply_to"],
                      "the request's `msg_id`");
  }
  output.inReplyTo = *inReplyTo;
  output.code = body["code"].integer();
  output.value = body["value"].integer();
  output.json = body.text();
  return {};
}

}  // namespace

std::string parseOutput(JsonDocument& document, std::string_view line, int node,
                        int nodes, Output& output) {
  if (line.size() > kMaxLineBytes) {
    return text("wrote a line of more than ", kMaxLineBytes >> 20U,
                " MiB; end each message with a newline");
  }
  const std::size_t first = line.find_first_not_of(" \t\r");
  if (first == std::string_view::npos || line[first] != '{') {
    return text("wrote \"", excerpt(line), "\" to standard output, which is only for ",
                "JSON objects; print debugging output to standard error");
  }
  if (const std::string error = document.parse(line); !error.empty()) {
    return text("wrote ", error,
                "; write one whole object on each line: ", excerpt(line));
  }
  const Json root = document.root();
  const Json body = root["body"];
  const auto src = root["src"].string();
  const auto dest = root["dest"].string();
  const auto type = body["type"].string();
  if (!src) return wrongField("a line", "src", root["src"], "the node's `node_id`");
  if (!dest) return wrongField("a line", "dest", root["dest"], "a string");
  if (body.kind() != Json::Kind::Object) {
    return wrongField("a line", "body", body, "an object");
  }
  if (!type) return wrongField("a body", "type", body["type"], "a string");
  output.type = *type;

  const int peer = numberIn(*dest, 'n');
  const bool isForPeer = peer >= 0 && peer < nodes;
  if (isForPeer && numberIn(*src, 'c') > 0) {
    output.forwardedFor = numberIn(*src, 'c');
  } else if (numberIn(*src, 'n') != node) {
    return wrongField("a line", "src", root["src"], text("\"", nodeName(node), "\""));
  }
  if (*dest == "tester") return parseForTester(body, output);
  if (isForPeer) {
    output.kind = Output::Kind::Message;
    output.to = peer;
    output.json = body.text();
    return {};
  }
  output.to = numberIn(*dest, 'c');
  if (output.to > 0) return parseReply(body, output);
  return wrongField("a line", "dest", root["dest"],
                    "\"tester\", a client, or one of `node_ids`");
}

std::string nodeName(int node) {
  return text("n", node);
}

std::string clientName(int client) {
  return text("c", client);
}

std::string_view typeOf(const Request& request) {
  if (request.type == Request::Type::Read) return "read";
  return request.type == Request::Type::Write ? "write" : "cas";
}

std::string_view roleName(State::Role role) {
  return kRoleNames[static_cast<std::size_t>(role)];
}

std::string initBody(int node, int nodes, std::uint32_t seed, const Records& records) {
  std::string body =
      text(R"({"type":"init","msg_id":1,"node_id":"n)", node, R"(","node_ids":[)");
  for (int i = 0; i < nodes; ++i) body += text(i == 0 ? "" : ",", "\"n", i, "\"");
  body += text(R"(],"seed":)", seed, R"(,"records":{)");
  for (const auto& [key, value] : records) {
    body += text(body.back() == '{' ? "\"" : ",\"", key, "\":", value);
  }
  return body + "}}";
}

std::string requestBody(const Request& request, std::int64_t msgId) {
  std::string body = text(R"({"type":")", typeOf(request), R"(","msg_id":)", msgId,
                          R"(,"key":)", request.key);
  if (request.type == Request::Type::Write) body += text(R"(,"value":)", request.value);
  if (request.type == Request::Type::Cas) {
    body += text(R"(,"from":)", request.from, R"(,"to":)", request.value);
  }
  return body + "}";
}

std::string inputLine(std::string_view from, int node, Millis now,
                      std::string_view body) {
  return text(R"({"src":")", from, R"(","dest":"n)", node, R"(","now":)", now,
              R"(,"body":)", body, "}");
}

}  // namespace raftcheck::core
