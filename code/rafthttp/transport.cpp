// Adds and removes peers, and routes messages to them. Tested by
// rafthttp/transport_test.cpp.
#include "rafthttp/transport.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/check.hpp"
#include "csp/select.hpp"
#include "raft/door.hpp"

namespace rafthttp {

using raftpb::MessageType;

namespace {

constexpr std::size_t kMaxPendingProposals = 4096;
constexpr std::size_t kMostRemotes = 16;  // any sender can become one and cost threads

}  // namespace

Transport::Transport(Config config, Raft& raft)
    : config_(std::move(config)),
      raft_(raft),
      proposals_(csp::Channel<Message>::make(kMaxPendingProposals, "proposals")),
      proposer_([this] { propose(); }) {}

void Transport::send(const Message& m) {
  if (const auto peer = find(m.to)) return peer->send(m);
  const csp::MutexLock lock(lock_);
  const auto remote = std::ranges::find(remotes_, m.to, &Remote::id);
  if (remote == remotes_.end()) return;
  csp::select(csp::send(remote->pipeline->messages(), m, [] {}), csp::otherwise([] {}));
}

void Transport::addPeer(raft::NodeId id, std::vector<std::string> urls) {
  if (const auto known = find(id); known && known->urls() == urls) return;
  removePeer(id);
  const auto deliver = [this](Message m) { std::ignore = process(std::move(m)); };
  auto peer = std::make_shared<Peer>(config_, raft_, id, std::move(urls), deliver);
  const csp::MutexLock lock(lock_);
  peers_[id] = std::move(peer);
}

// A connection attempt cannot be cancelled at once, and the caller must not block, so a
// background thread stops the peer.
void Transport::removePeer(raft::NodeId id) {
  const csp::MutexLock lock(lock_);
  const auto remote = std::ranges::find(remotes_, id, &Remote::id);
  if (remote != remotes_.end()) {
    leaving_.emplace_back(
        [gone = std::move(remote->pipeline)]() mutable { gone.reset(); });
    remotes_.erase(remote);
  }
  if (auto peer = peers_.extract(id)) {
    leaving_.emplace_back([gone = std::move(peer.mapped())] { gone->stop(); });
  }
}

// At the limit, evicts the oldest remote. A real member is added again by its next
// request.
void Transport::addRemote(raft::NodeId id, const std::vector<std::string>& urls) {
  Remote oldest;  // destroyed after the lock is released, because that may block
  const csp::MutexLock lock(lock_);
  const bool isKnown = std::ranges::find(remotes_, id, &Remote::id) != remotes_.end();
  if (isKnown || peers_.contains(id)) return;
  if (remotes_.size() == kMostRemotes) {
    oldest = std::move(remotes_.front());
    remotes_.erase(remotes_.begin());
  }
  remotes_.push_back({id, std::make_shared<Pipeline>(config_, raft_, id, urls)});
  RAFT_CHECK(remotes_.size() <= kMostRemotes, "the number of remotes is bounded");
}

std::shared_ptr<Peer> Transport::find(raft::NodeId id) const {
  const csp::MutexLock lock(lock_);
  const auto found = peers_.find(id);
  return found == peers_.end() ? nullptr : found->second;
}

// Proposals block while there is no leader, so they get their own queue. Otherwise they
// would delay other messages, including the votes that elect a leader.
Error Transport::process(Message m) {
  if (m.to != config_.id) return base::Errc::StepMisdelivered;
  if (const Error refused = raft::mayEnter(m, config_.id)) return refused;
  // A response from this member itself confirms a write, so only its storage may send
  // one.
  if (raft::isResponseMsg(m.type) && m.from == config_.id)
    return base::Errc::StepLocalMsg;
#if STAGE >= API
  if (raft_.intercept(m)) return {};
#endif
  if (m.type != MessageType::MsgProp) return raft_.process(until_.context, std::move(m));
  return csp::select(csp::send(proposals_, std::move(m), [] { return Error(); }),
                     csp::otherwise([] { return Error(base::Errc::ProposalDropped); }));
}

void Transport::propose() {
  const auto pass = [this](Message m) {
    std::ignore = raft_.process(until_.context, std::move(m));
    return true;
  };
  const auto stop = [] { return false; };
  while (
      csp::select(csp::recv(proposals_, pass), csp::recv(until_.context.done(), stop))) {
  }
}

void Transport::stop() {
  until_.cancel();
  const auto [peers, remotes] = [&] {
    const csp::MutexLock lock(lock_);
    return std::pair(std::exchange(peers_, {}), std::exchange(remotes_, {}));
  }();
  for (const auto& [id, peer] : peers) peer->stop();
  std::vector<csp::Thread> leaving;
  {
    const csp::MutexLock lock(lock_);
    leaving.swap(leaving_);
  }
  for (csp::Thread& thread : leaving) thread.join();
  if (proposer_.joinable()) proposer_.join();
}

}  // namespace rafthttp
