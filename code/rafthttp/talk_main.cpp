// talk: sends random messages to a peer that echoes them, and checks that they return
// unchanged.
//
//   talk COUNT                   the peer is another member in this process
//   talk COUNT URL THEIR-URL     the peer is another program, member 2; talk is member 1
//
// code/conformance/etcd/peer is such a program, built on etcd's own transport.
#include <array>
#include <charconv>
#include <cstdio>
#include <map>
#include <string>
#include <tuple>

#include "base/random.hpp"
#include "csp/select.hpp"
#include "csp/timer.hpp"
#include "raft/message_kinds.hpp"
#include "rafthttp/handler.hpp"
#include "rafthttp/listener.hpp"
#include "raftpb/codec.hpp"

namespace {

using raftpb::Message;
using raftpb::MessageType;

constexpr int kAtOnce = 50;  // messages in flight; the pipeline's queue holds 64

constexpr std::array kTypes = {
    MessageType::MsgApp,        MessageType::MsgApp,           MessageType::MsgApp,
    MessageType::MsgAppResp,    MessageType::MsgVote,          MessageType::MsgVoteResp,
    MessageType::MsgPreVote,    MessageType::MsgPreVoteResp,   MessageType::MsgHeartbeat,
    MessageType::MsgProp,       MessageType::MsgHeartbeatResp, MessageType::MsgReadIndex,
    MessageType::MsgTimeoutNow, MessageType::MsgReadIndexResp, MessageType::MsgSnap};

// Generates a leader's messages to member 2. Most appends continue the previous one.
class Leader {
 public:
  Message next() {
    Message m{.type = kTypes[dice_.below(kTypes.size())], .to = 2, .from = 1};
    m.term = m.logTerm = term_;
    m.index = index_;
    m.commit = index_ / 2;
    if (m.type == MessageType::MsgApp) {
      if (dice_.below(20) == 0) m.term = ++term_;
      for (std::uint32_t i = dice_.below(4); i > 0; --i) {
        m.entries.push_back({.term = term_, .index = ++index_, .data = words()});
      }
    } else if (m.type == MessageType::MsgProp) {
      m.entries.push_back({.data = words()});
    } else if (m.type == MessageType::MsgSnap) {
      m.snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
          .data = "state " + words(),
          .metadata = {
              .confState = {.voters = {1, 2}}, .index = ++index_, .term = term_}});
    } else {
      m.reject = dice_.below(2) == 0;
      m.rejectHint = dice_.below(1000);
      m.context = words();
    }
    if (raft::isForAnyTerm(m.type)) m.term = 0;
    return m;
  }

 private:
  std::string words() { return std::string(dice_.below(300), 'x'); }

  base::Random dice_{1};
  raft::Term term_ = 1;
  raft::Index index_ = 1;
};

Message turned(Message m) {
  std::swap(m.from, m.to);
  return m;
}

// A member without Raft. Member 2 echoes every message that it receives.
class Member final : public rafthttp::Raft {
 public:
  explicit Member(raft::NodeId id) : transport_({.id = id, .clusterId = 7}, *this) {}
  ~Member() { transport_.stop(); }

  rafthttp::Error open(const std::string& url) {
    auto server = rafthttp::newServer({});
    rafthttp::handle(*server, transport_);
    auto listener = rafthttp::Listener::open(url, std::move(server));
    if (listener) listener_ = *std::move(listener);
    return listener.error();
  }
  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }
  void connect(raft::NodeId peer, const std::string& url) {
    transport_.addPeer(peer, {url});
  }
  // Waiting ensures that the streams are exercised and the pipeline is not overloaded.
  void waitForStreams() const {
    const auto peer = transport_.find(2);
    for (int i = 0; i < 1000 && !(peer->hasStreams() && peer->isActive()); ++i) {
      std::ignore = csp::after(std::chrono::milliseconds(10)).recv();
    }
  }

  // Sends `count` messages, and returns how many did not return unchanged within 10 s.
  int talk(Leader& leader, int count) {
    std::map<std::string, int> missing;
    for (int i = 0; i < count; ++i) {
      const Message m = leader.next();
      ++missing[raftpb::marshal(turned(m))];
      transport_.send(m);
    }
    const auto came = [&](const Message& m) {
      const auto found = missing.find(raftpb::marshal(m));
      if (found == missing.end() || found->second-- == 0) return false;
      return --count > 0;
    };
    const auto late = csp::after(std::chrono::seconds(10));
    while (csp::select(csp::recv(heard_, came), csp::recv(late, [] { return false; }))) {
    }
    return count;
  }

  rafthttp::Error process(const csp::Context&, Message m) override {
    if (transport_.config().id == 2) {
      transport_.send(turned(std::move(m)));
    } else {
      heard_.send(std::move(m));
    }
    return {};
  }
  bool isIdRemoved(raft::NodeId) override { return false; }
  void reportUnreachable(raft::NodeId) override {}
  void reportSnapshot(raft::NodeId, raft::SnapshotStatus) override {}
  void reportRemoved() override {}

 private:
  const csp::Channel<Message> heard_ = csp::Channel<Message>::make(2 * kAtOnce);
  rafthttp::Transport transport_;
  std::unique_ptr<rafthttp::Listener> listener_;
};

int fail(const char* what, const std::string& why) {
  std::fprintf(stderr, "talk: %s: %s\n", what, why.c_str());
  return 1;
}

}  // namespace

int main(int argc, char** argv) {
  int count = 0;
  const std::string_view number = argc > 1 ? argv[1] : "";
  std::from_chars(number.data(), number.data() + number.size(), count);
  if (count <= 0 || (argc != 2 && argc != 4)) {
    std::fprintf(stderr,
                 "talk: expected a number, and two addresses or none: "
                 "talk COUNT [URL THEIR-URL]\n");
    return 2;
  }
  const std::string any = "http://127.0.0.1:0";
  const std::string url = argc == 4 ? argv[2] : any;
  Member own(1);
  Member other(2);
  if (const auto error = own.open(url)) return fail(url.c_str(), error.message());
  if (argc == 4) {
    own.connect(2, argv[3]);
  } else {
    if (const auto error = other.open(any)) return fail("its peer", error.message());
    own.connect(2, other.url());
    other.connect(1, own.url());
  }
  own.waitForStreams();

  Leader leader;
  for (int left = count; left > 0; left -= kAtOnce) {
    if (const int lost = own.talk(leader, std::min(left, kAtOnce))) {
      std::printf("%d messages did not come back as they went\n", lost);
      return 1;
    }
  }
  std::printf("%d messages came back as they went\n", count);
}
