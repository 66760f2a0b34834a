// raftcheck writes one line of JSON to standard input. The glue calls one function of the
// node, writes the node's messages and a final `done` to standard output, and waits for
// the next line.
#include "glue.hpp"

#include <unistd.h>

#include <cstdio>
#include <iostream>
#include <set>
#include <utility>

Host::Host(const Json& init, long now)
    : id_(init.at("node_id")),
      now_(now),
      records_(init.at("records")),
      random_(init.at("seed").get<unsigned>()) {
  for (std::string name : init.at("node_ids")) {
    if (name != id_) peers_.push_back(name);
  }
}

void Host::send(const std::string& peer, Json message) {
  output_ += R"({"src":")" + id_ + R"(","dest":)" + Json(peer).dump();
  output_ += R"(,"body":)" + message.dump() + "}\n";
}

void Host::reply(const Request& request, Json reply) {
  reply["in_reply_to"] = request.msgId;
  send(request.client, std::move(reply));
}

void Host::store(const std::string& key, Json value) {
  send("tester", {{"type", "store"}, {"key", key}, {"value", std::move(value)}});
}

void Host::sync() {
  send("tester", {{"type", "sync"}});
}

Json Host::load(const std::string& key, Json fallback) const {
  if (!records_.contains(key)) return fallback;
  return records_[key];
}

void Host::setTimer(const std::string& name, int delayMs) {
  deadlines_[name] = now_ + delayMs;
}

void Host::cancelTimer(const std::string& name) {
  deadlines_.erase(name);
}

int Host::random(int low, int high) {
  return std::uniform_int_distribution(low, high)(random_);
}

void Host::handle(Handler& node, const std::string& sender, const Json& body) {
  if (sender == "tester") {
    expireTimers(node);
  } else if (sender.starts_with('c')) {
    node.onRequest({sender, body.at("msg_id"), body.at("type"), body.at("key"),
                    body.value("value", 0), body.value("from", 0), body.value("to", 0)});
  } else {
    node.onMessage(sender, body);
  }
}

void Host::expireTimers(Handler& node) {
  std::set<std::pair<long, std::string>> due;
  for (const auto& [name, deadline] : deadlines_) {
    if (deadline <= now_) due.emplace(deadline, name);
  }
  for (const auto& [deadline, name] : due) {
    // An earlier call of onTimer may have replaced or cancelled this timer.
    auto timer = deadlines_.find(name);
    if (timer == deadlines_.end() || timer->second != deadline) continue;
    deadlines_.erase(timer);
    node.onTimer(name);
  }
}

std::string Host::finishStep(const Handler& node) {
  Json done;
  done["type"] = "done";
  for (const auto& [name, deadline] : deadlines_) {
    if (!done.contains("wake") || deadline < done["wake"]) done["wake"] = deadline;
  }
  if (std::optional<Report> report = node.report()) {
    Json& state = done["state"];
    state["role"] = report->role;
    state["term"] = report->term;
    state["log"] = report->log;
    state["commit"] = report->commit;
    if (report->compacted > 0) state["compacted"] = report->compacted;
  }
  send("tester", std::move(done));
  return std::exchange(output_, {});
}

void Host::serve(const MakeNode& makeNode, std::vector<std::string> features) {
  // std::cout and printf must not disturb the protocol, so they go to standard error.
  std::FILE* protocol = fdopen(dup(STDOUT_FILENO), "w");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  std::setvbuf(stdout, nullptr, _IONBF, 0);

  features.emplace_back("reset");
  std::optional<Host> host;
  std::unique_ptr<Handler> node;
  for (std::string line; std::getline(std::cin, line);) {
    const Json envelope = Json::parse(line);
    const std::string sender = envelope.at("src");
    const Json& body = envelope.at("body");
    if (sender == "tester" && body.at("type") == "init") {
      node.reset();
      host = Host(body, envelope.at("now"));
      host->send(sender, {{"type", "init_ok"},
                          {"in_reply_to", body.at("msg_id")},
                          {"features", features}});
      node = makeNode(*host);
    } else {
      host->now_ = envelope.at("now");
      host->handle(*node, sender, body);
    }
    std::fputs(host->finishStep(*node).c_str(), protocol);
    std::fflush(protocol);
  }
}
