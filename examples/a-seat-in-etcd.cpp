// The example of the chapter a-seat-in-etcd: node 1, a witness, joins the database
// members 2 and 3 at index 6,000. Node 2 goes down at index 10,000, and node 3 loses its
// disk at index 30,000. An application that counts its keys stands in for etcd.
#include <gtest/gtest.h>
#include <httplib.h>

#include <deque>

#include "fs/memory_disk.hpp"
#include "server/membership/attributes.hpp"
#include "server/membership/identity.hpp"
#include "server/storage/member.hpp"
#include "server/storage/state_files.hpp"
#include "server/version/cluster_version.hpp"
#include "story.hpp"

// Two functions stand in for the network: node 2 is silent, and node 3 runs etcd 3.5.
std::vector<std::optional<httplib::Response>> server::getFromOthers(
    const std::vector<MemberInfo>&, const rafthttp::Config&, const std::string&) {
  httplib::Response three;
  three.status = 200;
  three.body = R"({"etcdserver":"3.5.37"})";
  return {std::nullopt, three};
}

std::shared_ptr<rafthttp::ClientPool> rafthttp::newClientPool() {
  return nullptr;
}

namespace story {
namespace {

using raft::NodeId;
using enum raftpb::MessageType;

constexpr std::uint64_t kMiB = 1U << 20U;

std::string grouped(std::uint64_t number) {
  std::string digits = text(number);
  return number < 1000 ? digits : digits.insert(digits.size() - 3, ",");
}

// Each entry creates one key.
struct Database final : server::Application {
  void apply(const raftpb::Entry&) override { ++keys; }
  std::string save() const override { return text(keys); }
  void restore(std::string_view state) override {
    keys = state.empty() ? 0 : std::stoul(std::string(state));
  }

  std::uint64_t keys = 0;
};

// The part of server::Witness that needs no network.
struct NoDatabase final : server::Application {
  void apply(const raftpb::Entry&) override {}
  std::string save() const override { return ""; }
  void restore(std::string_view) override {}
};

struct Node {
  fs::MemoryDisk disk;
  Database database;
  NoDatabase witness;
  std::optional<server::Member> member;
  std::optional<raft::RawNode> raft;
};

class Example : public testing::Test {
 protected:
  // Node 3 leads, sends the learner its snapshot, and promotes the learner.
  void join() {
    const raftpb::Snapshot snapshot{
        .data = "6002", .metadata = {{.voters = {2, 3}, .learners = {1}}, 6000, 1}};
    for (const NodeId id : {2, 3}) {
      EXPECT_FALSE(snap::DiskStorage::create(nodes_[id].disk, text("member ", id), kMiB)
                       ->save({.term = 1, .commit = 6000}, {}, snapshot));
      start(id, nodes_[id].database, {});
    }
    start(1, nodes_[1].witness, witnessLimits_);
    EXPECT_FALSE(nodes_[3].raft->campaign());
    settle();
    EXPECT_FALSE(nodes_[3].raft->proposeConfChange(raftpb::ConfChangeV2{
        .changes = {{raftpb::ConfChangeType::ConfChangeAddNode, 1}}}));
    settle();
  }

  void start(NodeId id, server::Application& application, server::Limits limits) {
    limits.segmentSize = kMiB;
    Node& node = nodes_[id];
    node.member.emplace(*server::Member::open(node.disk, id, application, limits));
    raft::Config config = node.member->config();
    config.checkQuorum = config.preVote = true;  // as in Server
    node.raft.emplace(config);
  }

  void writeUpTo(Index last) {
    while (log(3).lastIndex() < last) {
      raftpb::Message m{.type = MsgProp, .to = 3, .from = 3};
      for (Index n = 1000 - log(3).lastIndex() % 1000; n > 0; --n) {
        m.entries.push_back({.data = "k"});
      }
      EXPECT_FALSE(nodes_[3].raft->step(m));
      settle();
    }
  }

  // Plays the chapter's opening, up to the return of node 2.
  void loseNodeThree() {
    join();
    writeUpTo(10'000);
    down_ = 2;
    writeUpTo(30'000);
    down_ = 3;
  }

  // Delivers messages until none is left, or until `isDone`.
  void settle(const std::function<bool()>& isDone = [] { return false; }) {
    while (true) {
      for (auto& [id, node] : nodes_) {
        EXPECT_FALSE(carryOut(*node.raft, *node.member,
                              [&](const raftpb::Message& m) { network_.push_back(m); }));
      }
      if (network_.empty() || isDone()) return;
      const raftpb::Message m = network_.front();
      network_.pop_front();
      if (m.from == down_ || m.to == down_) continue;
      if (m.type == MsgPreVote && m.from == 2) ++requests_;
      if (m.type == MsgPreVoteResp && m.to == 2 && m.reject) ++rejections_;
      if (m.type == MsgSnap && m.to == 2) received_ = m.snapshot;
      std::ignore = nodes_[m.to].raft->step(m);
    }
  }

  // Ticks for up to a minute, and returns the leader. Node 2 times out after 1.2 s.
  NodeId elect(int witnessTimeout = 18) {
    for (int tick = 0; tick < 600 && leader() == raft::kNone; ++tick) {
      for (const NodeId id : {1, 2}) {
        nodes_[id].raft->raft_.setRandomizedElectionTimeout(id == 2 ? 12
                                                                    : witnessTimeout);
        nodes_[id].raft->tick();
      }
      settle([&] { return leader() != raft::kNone; });
    }
    return leader();
  }

  NodeId leader() {
    for (auto& [id, node] : nodes_) {
      if (id != down_ && node.raft->raft_.state() == raft::StateType::StateLeader)
        return id;
    }
    return raft::kNone;
  }

  void sayLogs() {
    say("the witness's log ends at ", grouped(log(1).lastIndex()), ", node 2's at ",
        grouped(log(2).lastIndex()));
  }
  void sayWitness() {
    say("the witness has snapshot ", grouped(log(1).snapshot()->metadata.index),
        " and entries ", grouped(log(1).firstIndex()), " to ",
        grouped(log(1).lastIndex()));
  }
  void sayLeader() {
    say("node ", leader(), " leads in term ", status(leader()).hardState.term);
  }
  void sayKeys() {
    say("node 2 has ", grouped(nodes_[2].database.keys), " of the ",
        grouped(nodes_[3].database.keys), " keys");
  }
  void sayProgress() {
    const raft::Status own = status(1);
    say("  commit index ", grouped(own.hardState.commit), ", node 2's match index ",
        grouped(nodes_[1].raft->progress().at(2).match()));
  }
  void transferTo(NodeId id) {
    EXPECT_GE(nodes_[1].raft->progress().at(id).match(), status(1).hardState.commit);
    nodes_[1].raft->transferLeader(id);
    settle();
  }
  // Lets node 2 catch up, and returns the number of its keys.
  std::uint64_t catchUp() {
    loseNodeThree();
    sayWitness();
    say("node 2 returns with ", grouped(nodes_[2].database.keys), " keys");
    EXPECT_EQ(elect(), 1U);
    settle();
    if (received_) {
      say("node 2 restores the witness's snapshot, of ", received_->data.size(),
          " bytes");
    }
    say("node 2 applies the entries after ",
        grouped(received_ ? received_->metadata.index : 10'000));
    sayKeys();
    return nodes_[2].database.keys;
  }

  raft::Status status(NodeId id) { return nodes_[id].raft->status(); }
  const raft::Storage& log(NodeId id) { return *nodes_[id].member->config().storage; }

  server::Limits witnessLimits_{.makesSnapshots = false};
  std::map<NodeId, Node> nodes_;
  std::deque<raftpb::Message> network_;
  NodeId down_ = raft::kNone;
  int requests_ = 0, rejections_ = 0;
  raft::SnapshotPtr received_;
};

// The mistake is a witness whose election timer never fires, so this run expects the
// harm.
TEST_F(Example, NeverLead) {  // shows harm
  loseNodeThree();
  sayLogs();
  EXPECT_EQ(elect(1'000'000), raft::kNone);
  say("node 2 asks for the witness's vote ", requests_, " times in 60 s");
  say("no leader, although 2 of 3 voters are running");
  EXPECT_GT(rejections_, 0);
}

TEST_F(Example, MayLead) {
  loseNodeThree();
  sayLogs();
  EXPECT_EQ(elect(), 1U);
  sayLeader();
}

TEST_F(Example, KeepTheLog) {
  EXPECT_EQ(catchUp(), 30'000U) << "every acknowledged key must survive";
}

// The mistake is in the configuration, so this run expects the harm.
TEST_F(Example, CompactTheLog) {  // shows harm
  witnessLimits_ = {};
  ASSERT_EQ(catchUp(), 3'000U);
  const double end = received_->metadata.index;
  EXPECT_EQ(end, 27'000);
  drawLanes("keys",
            {{.title = "Before",
              .label = "node 2",
              .bars = {{.from = 0, .to = 10'000, .text = "keys"}}},
             {.title = "The witness sends",
              .label = "node 1",
              .bars = {{.from = 0, .to = end, .text = "empty snapshot", .look = "absent"},
                       {.from = end, .to = 30'000, .text = "log"}}},
             {.title = "After",
              .label = "node 2",
              .bars = {{.from = 0, .to = end, .text = "lost", .look = "bad"},
                       {.from = end, .to = 30'000, .text = "keys"}}}},
            {}, "index", {0, 10'000, end});
}

TEST_F(Example, HandOver) {
  loseNodeThree();
  elect();
  sayLeader();
  sayProgress();
  settle();
  say("node 2 acknowledges the missing entries");
  sayProgress();
  transferTo(2);
  sayLeader();
  EXPECT_EQ(leader(), 2U);
}

// A disk with 400 MiB of free space. Its one file keeps only its first 64 bytes.
struct SmallDisk final : fs::Directory {
  struct File final : fs::File {
    base::Result<std::uint64_t> size() const override { return end; }
    base::Result<std::string> read(std::uint64_t, std::size_t) const override {
      return head;
    }
    base::Error write(std::uint64_t at, std::string_view bytes) override {
      if (at == 0) head = bytes.substr(0, 64);
      return resize(std::max(end, at + bytes.size()));
    }
    base::Error resize(std::uint64_t to) override {
      if (to > 400 * kMiB) return std::make_error_code(std::errc::no_space_on_device);
      end = to;
      return {};
    }
    base::Error sync() override { return {}; }

    std::string head;
    std::uint64_t end = 0;
  };

  base::Result<std::vector<std::string>> names() const override {
    return std::vector<std::string>();
  }
  base::Result<fs::FilePtr> open(const std::string&) override {
    return std::make_error_code(std::errc::no_such_file_or_directory);
  }
  base::Result<fs::FilePtr> create(const std::string&) override {
    return fs::FilePtr(std::make_unique<File>());
  }
  base::Error rename(const std::string&, const std::string&) override { return {}; }
  base::Error remove(const std::string&) override { return {}; }
  base::Error sync() override { return {}; }
};

TEST_F(Example, SmallDisk) {
  std::string piece(kMiB,
                    '\0');  // starts like a bbolt file with 128,000 pages of 4,096 bytes
  piece.replace(16, 4, "\xed\xda\x0c\xed");
  piece[25] = '\x10';
  piece.replace(57, 2, "\xf4\x01");
  EXPECT_EQ(server::databaseSize(piece), 500 * kMiB);
  SmallDisk disk;
  std::string logged;
  server::StateFiles files(disk, std::make_shared<raft::MemoryStorage>(),
                           [&](raft::Level, const std::string& line) { logged = line; });
  const raftpb::Snapshot snapshot{.data = "members",
                                  .metadata = {.index = 6000, .term = 1}};
  const raftpb::Message m{.type = MsgSnap,
                          .term = 2,
                          .snapshot = std::make_shared<const raftpb::Snapshot>(snapshot)};
  std::uint64_t total = 0;
  for (int transfer = 1; transfer <= 3; ++transfer) {
    const auto arriving = *files.receive(m);
    base::Error error;
    int pieces = 0;
    for (; !error && pieces < 500; ++pieces) error = arriving->add(piece);
    say("transfer ", transfer, " fails after ", pieces, " MiB: ", error.message());
    total += pieces;
  }
  say(grouped(total), " MiB received in vain");
  if (const auto at = logged.find("628"); at != std::string::npos) {
    say("the log says: ", logged.substr(at, logged.find(" (") - at));
  }
  EXPECT_EQ(total, 3U)
      << "a database that cannot fit must be rejected at its first piece";
}

TEST_F(Example, SilentMember) {
  say("node 3 reports 3.5.37; node 2, an etcd 3.4, does not respond");
  const auto oldest = server::decideClusterVersion({}, {.version = "3.7.0"});
  say("oldest version: ", oldest.value_or("unknown"));
  EXPECT_FALSE(oldest) << "a silent member may be the oldest";
  if (!oldest) return say("the witness proposes nothing yet");
  const std::string entry =
      server::attributesOf({.id = 1, .name = "witness"}, 1, *oldest);
  const bool isPut = entry.find("PUT") != std::string::npos;
  say("the witness proposes ",
      isPut ? "a v2 write" : "a request that etcd 3.4 does not know");
}

TEST_F(Example, Whole) {
  join();  // node 1 joins as a learner, and is promoted
  writeUpTo(10'000);
  down_ = 2;
  writeUpTo(30'000);
  sayWitness();
  down_ = 3;  // and node 2 returns
  sayLogs();
  elect();
  sayLeader();
  settle();  // delivers all messages
  transferTo(2);
  sayLeader();
  sayKeys();
  EXPECT_EQ(leader(), 2U);
  EXPECT_EQ(nodes_[2].database.keys, 30'000U);
}

}  // namespace
}  // namespace story
