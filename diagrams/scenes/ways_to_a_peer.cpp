// A leader sends messages to a follower over the loopback interface. The scene shows the
// route of each message and the size of each MsgApp.
#include <set>
#include <string>

#include "base/text.hpp"
#include "rafthttp/handler.hpp"
#include "rafthttp/heard_test.hpp"
#include "rafthttp/ids.hpp"
#include "rafthttp/listener.hpp"
#include "raftpb/codec.hpp"
#include "strips.hpp"

namespace {

using base::text;
using raftpb::Message;
using raftpb::MessageType;

// The member IDs that etcd would compute for these peer URLs.
const raft::NodeId kLeader = rafthttp::memberId({"http://10.0.0.1:2380"}, "etcd-cluster");
const raft::NodeId kFollower =
    rafthttp::memberId({"http://10.0.0.2:2380"}, "etcd-cluster");

// A member that listens on a port and records the HTTP requests that it receives.
struct Member {
  explicit Member(raft::NodeId id) : transport({.id = id, .clusterId = 7}, heard) {
    auto server = rafthttp::newServer({});
    rafthttp::handle(*server, transport);
    server->set_pre_routing_handler([this](const httplib::Request& request, auto&) {
      asked.send(request.method + " " +
                 request.path.substr(0, request.path.find("/" + raft::hex(kFollower))));
      return httplib::Server::HandlerResponse::Unhandled;
    });
    listener = *rafthttp::Listener::open("http://127.0.0.1:0", std::move(server));
  }
  ~Member() { transport.stop(); }
  std::string url() const { return text("http://127.0.0.1:", listener->port()); }

  // Waits for `request`. Peers retry their requests, which arrive in any order.
  std::string waitFor(const std::string& request) {
    while (!seen.contains(request)) seen.insert(*asked.recv());
    return request;
  }

  std::set<std::string> seen;
  const csp::Channel<std::string> asked = csp::Channel<std::string>::make(100);
  rafthttp::Heard heard;
  rafthttp::Transport transport;
  std::unique_ptr<rafthttp::Listener> listener;
};

Message append(raft::Index index) {
  return {.type = MessageType::MsgApp,
          .to = kFollower,
          .from = kLeader,
          .term = 3,
          .logTerm = 3,
          .index = index,
          .entries = {{.term = 3, .index = index + 1, .data = "tea"}},
          .commit = index};
}

Message snapshotMessage() {
  return {.type = MessageType::MsgSnap,
          .to = kFollower,
          .from = kLeader,
          .term = 3,
          .snapshot = std::make_shared<const raftpb::Snapshot>(raftpb::Snapshot{
              .data = "all colours", .metadata = {.index = 90, .term = 3}})};
}

}  // namespace

int main() {
  scenes::Strips play("A leader sends entries by POST and on a stream",
                      {{"leader", "leader"}, {"follower", "follower"}});
  Member leader(kLeader);
  Member follower(kFollower);
  const auto send = [&](const Message& m, const std::string& what) {
    leader.transport.send(m);
    (void)follower.heard.messages.recv();
    play.send("leader", "follower", what);
  };

  leader.transport.addPeer(kFollower, {follower.url()});
  send(append(7),
       text("POST /raft: entry 8, ", raftpb::marshal(append(7)).size(), " bytes"));
  play.note("follower", "opens two streams");
  follower.transport.addPeer(kLeader, {leader.url()});
  for (const std::string stream : {"message", "msgapp"}) {
    play.send("follower", "leader", leader.waitFor("GET /raft/stream/" + stream));
  }
  while (!leader.transport.find(kFollower)->hasStreams()) csp::yield();

  rafthttp::MsgAppV2Codec codec(kLeader, kFollower);
  for (const raft::Index index : {8U, 9U}) {
    std::string bytes;
    codec.encode(append(index), bytes);
    send(append(index),
         text("msgappv2: entry ", index + 1, ", ", bytes.size(), " bytes"));
  }
  leader.transport.send(snapshotMessage());
  play.send("leader", "follower", follower.waitFor("POST /raft/snapshot") + ": index 90");
  play.print();
}
