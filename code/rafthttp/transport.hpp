// Transport: exchanges Raft messages between members, using etcd's peer protocol.
//
// Messages are one-way: they may be lost, and the sender does not wait for a response.
// Raft tolerates that. The transport only has to report which members are unreachable,
// and whether each snapshot was delivered.
//
// etcd: transport.go in server/etcdserver/api/rafthttp. Tested by
// rafthttp/transport_test.cpp, and with etcd's own by `./book test --only etcd-peers`.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "csp/channel.hpp"
#include "csp/context.hpp"
#include "csp/machine.hpp"
#include "csp/thread_safety.hpp"
#include "rafthttp/peer.hpp"

namespace rafthttp {

/// The transport of one member. Any thread may call it.
class Transport {
 public:
  /// `raft` must outlive the transport.
  Transport(Config config, Raft& raft);
  ~Transport() { stop(); }

  /// Sends `m` to member `m.to`, or drops the message. Never blocks.
  void send(const Message& m);

  /// Adds a peer, or replaces its URLs. Does nothing if the peer already has these URLs.
  void addPeer(raft::NodeId id, std::vector<std::string> urls);
  void removePeer(raft::NodeId id);  ///< Removes the peer or remote `id`, if any.

  /// Adds a remote: a sender that claims to be a member, but is not yet known to this
  /// member. The transport sends messages to a remote, but opens no streams to it.
  void addRemote(raft::NodeId id, const std::vector<std::string>& urls);

  /// Returns the peer `id`, or null if there is none.
  std::shared_ptr<Peer> find(raft::NodeId id) const;

  /// Validates a message from a peer and passes it to Raft. A proposal is only queued.
  Error process(Message m);

  void stop();  ///< Stops sending, and closes the connections to all peers.

  const Config& config() const { return config_; }  ///< Returns the configuration.
  Raft& raft() const { return raft_; }              ///< Returns the receiver of messages.

 private:
  struct Remote {
    raft::NodeId id;
    std::shared_ptr<Pipeline> pipeline;
  };
  void propose();

  const Config config_;
  Raft& raft_;
  const csp::Cancellable until_ = csp::withCancel({});
  mutable csp::AnnotatedMutex lock_;
  std::map<raft::NodeId, std::shared_ptr<Peer>> peers_ RAFT_GUARDED_BY(lock_);
  std::vector<Remote> remotes_ RAFT_GUARDED_BY(lock_);  // the oldest first
  csp::Channel<Message> proposals_;
  csp::Thread proposer_;
  std::vector<csp::Thread> leaving_ RAFT_GUARDED_BY(lock_);  // they stop removed peers
};

}  // namespace rafthttp
