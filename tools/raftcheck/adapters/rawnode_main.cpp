// The book's raft::RawNode as a node for raftcheck, which must never accuse it.
//
//   rawnode TIMEOUT_MS [prevote] [forwarding] [exactly-once] [snapshots]
//
// code/conformance/raftcheck/main.go does the same for etcd-io/raft. Both are run by the
// check `raftcheck-adapters`.
#include <algorithm>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "base/check.hpp"
#include "raft/memory_storage.hpp"
#include "raft/rawnode.hpp"
#include "raftpb/codec.hpp"

namespace {

using Json = nlohmann::json;

constexpr int kElectionTicks = 5;
constexpr raftpb::Index kEntriesPerSnapshot = 20;
constexpr std::string_view kHexDigits = "0123456789abcdef";

struct Options {
  long tickMs = 0;
  std::set<std::string> words;
};

std::string toHex(std::string_view bytes) {
  std::string hex;
  for (const char character : bytes) {
    const auto byte = static_cast<unsigned char>(character);
    hex += {kHexDigits[byte / 16U], kHexDigits[byte % 16U]};
  }
  return hex;
}

std::string fromHex(std::string_view hex) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < hex.size(); i += 2) {
    bytes +=
        static_cast<char>(kHexDigits.find(hex[i]) * 16 + kHexDigits.find(hex[i + 1]));
  }
  return bytes;
}

// Executes a client's request on `values`, and returns the reply.
Json execute(Json& values, const Json& request) {
  const std::string key = request["key"].dump();
  const std::string type = request["type"];
  if (type != "write" && !values.contains(key)) return {{"type", "error"}, {"code", 20}};
  if (type == "read") return {{"type", "read_ok"}, {"value", values[key]}};
  if (type == "cas" && values[key] != request["from"]) {
    return {{"type", "error"}, {"code", 22}};
  }
  values[key] = request[type == "cas" ? "to" : "value"];
  return {{"type", type + "_ok"}};
}

class Adapter {
 public:
  Adapter(const Options& options, const Json& init, long now)
      : options_(options),
        name_(init["node_id"]),
        names_(init["node_ids"]),
        tickedAt_(now) {
    for (const std::string& name : names_) members_.voters.push_back(idOf(name));
    storage_->setConfState(members_);
    if (init["records"].contains("raft")) load(init["records"]["raft"]);
    node_.emplace(raft::Config{.id = idOf(name_),
                               .electionTick = kElectionTicks,
                               .storage = storage_,
                               .applied = applied_,
                               .disableProposalForwarding = !has("forwarding"),
                               .seed = init["seed"],
                               .checkQuorum = has("prevote"),
                               .preVote = has("prevote")});
    Json features = {"persistence", "reset"};
    for (const char* feature : {"exactly-once", "snapshots"}) {
      if (has(feature)) features.push_back(feature);
    }
    send("tester",
         {{"type", "init_ok"}, {"in_reply_to", init["msg_id"]}, {"features", features}});
  }

  void step(const std::string& source, const Json& body, long now) {
    tickUntil(now);
    if (body["type"] == "raft") {
      raftpb::Message message;
      RAFT_CHECK(!raftpb::unmarshal(fromHex(body["hex"].get<std::string>()), message),
                 "messages are never altered");
      std::ignore = node_->step(message);  // a rejected message counts as lost
    } else if (source[0] == 'c' && node_->propose(Json{name_, source, body}.dump())) {
      send(source, {{"type", "error"}, {"code", 11}, {"in_reply_to", body["msg_id"]}});
    }
    while (node_->hasReady()) process(node_->ready());
    // A follower cannot time out sooner than a whole timeout after it has had a message.
    const bool isQuiet = body["type"] == "raft" && node_->lead() != node_->id();
    const long wake = tickedAt_ + (isQuiet ? kElectionTicks : 1) * options_.tickMs;
    send("tester", {{"type", "done"}, {"wake", wake}, {"state", report()}});
  }

 private:
  bool has(const char* word) const { return options_.words.contains(word); }

  raftpb::NodeId idOf(const std::string& name) const {
    return static_cast<raftpb::NodeId>(std::ranges::find(names_, name) - names_.begin()) +
           1;
  }

  void send(const std::string& destination, const Json& body) const {
    std::cout << Json{{"src", name_}, {"dest", destination}, {"body", body}} << '\n';
  }

  // Stops at the first tick that has an effect, so that a jump of the clock starts at
  // most one election.
  void tickUntil(long now) {
    const long ticks = (now - tickedAt_) / options_.tickMs;
    tickedAt_ += ticks * options_.tickMs;
    for (long i = 0; i < ticks && !node_->hasReady(); ++i) node_->tick();
  }

  void process(const raft::Ready& ready) {
    if (ready.snapshot) restore(*ready.snapshot);
    storage_->append(ready.entries);
    if (ready.hardState) storage_->setHardState(*ready.hardState);
    if (ready.mustSync || ready.snapshot) save();
    for (const raftpb::Message& message : ready.messages) {
      send(names_[message.to - 1],
           {{"type", "raft"}, {"hex", toHex(raftpb::marshal(message))}});
    }
    for (const raftpb::Entry& entry : ready.committedEntries) apply(entry);
    node_->advance(ready);
    for (const raftpb::Message& message : ready.messages) {
      if (!message.snapshot) continue;
      node_->reportSnapshot(message.to, raft::SnapshotStatus::SnapshotFinish);
    }
    if (has("snapshots") && applied_ >= storage_->firstIndex() + kEntriesPerSnapshot) {
      RAFT_CHECK(storage_->createSnapshot(applied_, members_, machine_.dump()) &&
                     !storage_->compact(applied_),
                 "applied entries can be compacted");
      save();
    }
  }

  void apply(const raftpb::Entry& entry) {
    applied_ = entry.index;
    if (entry.data.empty()) return;
    const Json command = Json::parse(entry.data.view());
    const std::string client = command[1];
    const Json& id = command[2]["msg_id"];
    Json forgotten;
    Json& reply = has("exactly-once") ? machine_["replies"][client] : forgotten;
    if (reply.is_null() || reply["in_reply_to"] < id) {
      reply = execute(machine_["values"], command[2]);
      reply["in_reply_to"] = id;
    }
    if (command[0] == name_ && reply["in_reply_to"] == id) send(client, reply);
  }

  void restore(const raftpb::Snapshot& snapshot) {
    RAFT_CHECK(!storage_->applySnapshot(snapshot), "the snapshot is newer than ours");
    machine_ = Json::parse(snapshot.data.view());
    applied_ = snapshot.metadata.index;
  }

  raftpb::Entries entries() const {
    if (storage_->lastIndex() < storage_->firstIndex()) return {};
    return *storage_->entries(storage_->firstIndex(), storage_->lastIndex() + 1,
                              raft::kNoLimit);
  }

  // Stores the hard state, the snapshot and the log as one record.
  void save() const {
    const raftpb::HardState hard = storage_->initialState().hardState;
    const raftpb::Snapshot snapshot = *storage_->snapshot();
    Json log = Json::array();
    for (const raftpb::Entry& entry : entries())
      log.push_back({entry.term, entry.data.view()});
    const Json record = {
        {"hard", {hard.term, hard.vote, hard.commit}},
        {"snapshot",
         {snapshot.metadata.index, snapshot.metadata.term, snapshot.data.view()}},
        {"log", log}};
    send("tester", {{"type", "store"}, {"key", "raft"}, {"value", record}});
    send("tester", {{"type", "sync"}});
  }

  void load(const Json& record) {
    if (const Json& saved = record["snapshot"]; saved[0] != 0) {
      restore({saved[2].get<std::string>(), {members_, saved[0], saved[1]}});
    }
    for (const Json& entry : record["log"]) {
      storage_->append({{.term = entry[0],
                         .index = storage_->lastIndex() + 1,
                         .data = entry[1].get<std::string>()}});
    }
    storage_->setHardState({record["hard"][0], record["hard"][1], record["hard"][2]});
  }

  Json report() const {
    const raft::Status status = node_->status();
    const raft::StateType state = status.softState.raftState;
    const char* role = "follower";
    if (state == raft::StateType::StateLeader) role = "leader";
    if (state == raft::StateType::StateCandidate) role = "candidate";
    Json terms = Json::array();
    for (const raftpb::Entry& entry : entries()) terms.push_back(entry.term);
    return {{"role", role},
            {"term", status.hardState.term},
            {"commit", status.hardState.commit},
            {"compacted", storage_->firstIndex() - 1},
            {"log", terms}};
  }

  Options options_;
  std::string name_;
  std::vector<std::string> names_;
  long tickedAt_;
  raftpb::ConfState members_;
  std::shared_ptr<raft::MemoryStorage> storage_ = std::make_shared<raft::MemoryStorage>();
  std::optional<raft::RawNode> node_;
  raftpb::Index applied_ = 0;
  Json machine_ = Json::object();  // the keys' values, and each client's latest reply
};

}  // namespace

int main(int argc, char** argv) {
  RAFT_CHECK(argc >= 2, "the first argument is the election timeout in milliseconds");
  std::ios::sync_with_stdio(false);
  const Options options{std::stol(argv[1]) / kElectionTicks, {argv + 2, argv + argc}};
  std::optional<Adapter> adapter;
  for (std::string line; std::getline(std::cin, line);) {
    const Json input = Json::parse(line);
    const Json& body = input["body"];
    if (body["type"] == "init") adapter.emplace(options, body, input["now"]);
    adapter->step(input["src"], body, input["now"]);
    std::cout.flush();
  }
}
