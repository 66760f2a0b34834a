// The clients of full server members, which write, read and change the membership. Tested
// by sim/process_test.cpp.
#include <memory>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "raftpb/describe.hpp"
#include "sim/cluster.hpp"

namespace sim {

using base::text;
using raftpb::ConfChangeType;

namespace {

constexpr unsigned kFarewell = 10;  // ticks until a removed member stops, as in Server
constexpr unsigned kRetry = 5;      // ticks until a ReadIndex request is retried
constexpr unsigned kMonitor = 3;    // ticks between the rounds of Server::monitor
constexpr std::uint64_t kKeys = 6;

// The data of a client's entry. A chore takes the place of a write, and has no client.
struct Proposal {
  std::string data;
  bool isChore = false;
};

#if STAGE >= DATABASE_FILE
Proposal proposalOf(Memory& memory, std::uint64_t number, const std::string& key) {
  if (auto chore = memory.store.chore(number)) return {*std::move(chore), true};
  return {memory.store.entryOf(number, key, text(number), memory.driver->format())};
}

ClientWrite waitForWrite(Memory& memory, std::uint64_t number, std::size_t request) {
  return {.isDone = memory.store.waitFor(number), .request = request};
}

#else
Proposal proposalOf(Memory& memory, std::uint64_t number, const std::string& key) {
  const kv::Change change{.key = key, .value = text(number)};
  const kv::Request request{.id = number, .changes = {change}};
  return {request.encode(1 + static_cast<unsigned>(number) % memory.driver->format())};
}

ClientWrite waitForWrite(Memory& memory, std::uint64_t number, std::size_t request) {
  return {.applied = memory.store.applied.add(number), .request = request};
}

#endif
}  // namespace

// Proposes a write as the server does, with the request ID in the entry.
void Cluster::put(NodeId id) {
#if STAGE >= AUTH
  if (authModel_ && proposeAsUser(id)) return;
#endif
  Memory& memory = node(id).process->memory();
  if (!memory.driver->acceptsProposals()) return sights_.saw(Sight::ProposalRefused);
  const std::uint64_t number = ++proposals_;
  const std::string key = text("k", number % kKeys);
  const Proposal proposal = proposalOf(memory, number, key);
  say("propose ", id, " p", number);
  if (node(id).raw->propose(proposal.data)) return sights_.saw(Sight::ProposalRefused);
  if (proposal.isChore) return;
  const std::size_t request =
      clients_.ask({.isWrite = true, .key = key, .value = text(number), .call = now_});
  memory.writes.push_back(waitForWrite(memory, number, request));
}

void Cluster::get(NodeId id) {
  Memory& memory = node(id).process->memory();
  const std::string key = text("k", (now_ + id) % kKeys);
  const std::size_t request = clients_.ask({.key = key, .call = now_});
  const std::size_t number = reads_.size();
  reads_.push_back(judge_.mustSee());
  if (!leads(id)) sights_.saw(Sight::ReadForwarded);
  read(id, [this, &memory, key, request, number] {
    sights_.saw(Sight::ReadConfirmed);
    lastRead_ = std::max(lastRead_, number);
    judge_.read(reads_[number], memory.applied());
    clients_.tell(request, memory.store.get(key), now_);
  });
}

// Reads as Server::linearizableReadNotify does. If a fast read has no result at the next
// tick, the member also sends a ReadIndex request, and uses the first result.
void Cluster::read(NodeId id, std::function<void()> onReadable) {
  Memory& memory = node(id).process->memory();
  const auto pending = std::make_shared<std::function<void()>>(std::move(onReadable));
  const server::Reads::Reader reader = [pending] {
    if (*pending) std::exchange(*pending, nullptr)();
  };
#if STAGE >= API
  if (tryFastRead(id, reader)) {
    memory.atNextTick.emplace_back([&memory, pending, reader] {
      if (*pending) memory.driver->addRead(reader);
    });
    return;
  }
#endif
  memory.driver->addRead(reader);
  memory.driver->startReads();
}

#if STAGE >= API
// A wrong quorum rarely causes a stale read, so RQ checks the quorum itself.
bool Cluster::tryFastRead(NodeId id, const server::Reads::Reader& reader) {
  Memory& memory = node(id).process->memory();
  const auto check = [this, id, &memory, voters = raw(id).members().voters, asked = now_,
                      changes = memory.membershipChanges, led = leads(id)] {
    const auto hasAcked = [&](NodeId voter) -> std::optional<bool> {
      return voter == id || memory.heartbeatAckedAt[voter] >= asked;
    };
    if (!led || changes != memory.membershipChanges) return;
    if (voters.voteResult(hasAcked) == raft::quorum::VoteResult::VoteWon) return;
    judge_.complain(text("RQ: node ", id, " confirms a read without a quorum of voters"));
  };
  return memory.driver->tryFastRead([this, check, reader] {
    sights_.saw(Sight::FastRead);
    check();
    reader();
  });
}

#endif
// Acknowledges the writes that the member has applied.
void Cluster::tellClients(NodeId id) {
  Memory& memory = node(id).process->memory();
  std::erase_if(memory.writes, [this](const ClientWrite& write) {
#if STAGE >= DATABASE_FILE
    if (!write.isDone()) return false;
#else
    if (write.applied.size() == 0) return false;
#endif
    clients_.tell(write.request, now_);
    return true;
  });
}

void Cluster::judgeClients() {
  if (const auto key = clients_.contradiction()) {
    judge_.complain(text("CL: there is no order for what clients were told of ", *key));
  }
}

bool Cluster::tickProcess(NodeId id) {
  Node& own = node(id);
  Memory& memory = own.process->memory();
  const bool led = leads(id);
  say("tick-heartbeat ", id);
  own.raw->tick();
  if (led && !leads(id)) sights_.saw(Sight::LeaderSteppedDown);
  if (++memory.sinceQuestion == kRetry) memory.driver->retryReads();
  for (const auto& work : std::exchange(memory.atNextTick, {})) work();
  memory.driver->startReads();
  if (now_ % kMonitor == 0) monitor(id);
#if STAGE >= LEASE
  if (memory.store.etcds() != nullptr) serveEtcdsClients(id);
#endif
  if (memory.member->isRemoved() && ++memory.sinceRemoval > kFarewell) {
    endTale("Node ", id, " was removed, and ends.");
    endProcess(id);
  } else {
    look(id);
  }
  return true;
}

// Removing one of two voters is unsafe: if only the removed voter learns of the removal,
// neither can be elected again. etcd's remedy is to run three members. Only the leader
// receives removals, because a follower's configuration may be out of date.
bool Cluster::mayRemove(NodeId leader) const {
  return leads(leader) && raw(leader).members().voters.ids().size() != 2;
}

// Proposes a change of one member, as Server::changeMembers does. The members validate
// the change when they apply it.
bool Cluster::changeMembers(NodeId id, const Change& change) {
  const NodeId who = change.node[0];
  if (who == 0 || who > size()) return false;
  const auto type = static_cast<ConfChangeType>(change.type[0]);
  if (type == ConfChangeType::ConfChangeRemoveNode && !mayRemove(id)) return false;
  const server::Cluster& cluster = node(id).process->memory().cluster;
  server::MemberInfo member = infoOf(who);
  if (type == ConfChangeType::ConfChangeUpdateNode) {
    member.clientUrls = {text("http://client", now_)};
  }
  const raftpb::ConfChange proposed{
      .type = type, .nodeId = who, .context = cluster.contextOf(type, member)};
  say("propose-conf-change ", id, " v1=true\n",
      raftpb::describeConfChanges(std::vector{raftpb::ConfChangeSingle{type, who}}));
  if (node(id).raw->proposeConfChange(proposed)) sights_.saw(Sight::ProposalRefused);
  look(id);
  return true;
}

}  // namespace sim
