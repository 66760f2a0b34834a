// A leader's disk hangs while its lease timer keeps running. The scene uses three real
// nodes, each with a lessor, and does not draw the third node. Member 1 proposes its
// revocation without the term in which the lease expired.
#include <string>

#include "base/text.hpp"
#include "lease/trio_test.hpp"
#include "strips.hpp"

int main() {
  namespace pb = etcdserverpb;
  scenes::Strips strips{
      "A lease is renewed while the old leader's disk hangs",
      {{"a", "member 1", "leader"}, {"ada", "Ada"}, {"b", "member 2", "follower"}}};
  lease::Trio trio;
  const auto left = [&](raft::NodeId id, lease::Millis now) {
    const lease::Trio::Member& its = trio.members.at(id);
    return its.lessor.timeToLive(its.state.leases, {7}, now - 1).ttl;
  };
  const auto term = [&] { return trio.members.at(2).node->status().hardState.term; };

  trio.elect(1, 0);
  strips.send("ada", "a", "lock request, TTL 10 s");
  trio.propose(1, {pb::LeaseGrantRequest{10, 7}, pb::PutRequest{"lock", "Ada", 7}});
  trio.decide(1, {});
  strips.note("a", base::text("second 0: TTL ", left(1, 0), " s"));
  trio.stuck = 1;
  strips.note("a", "disk hangs");

  trio.elect(2, 2'000);
  strips.state("b", "leader", term());
  strips.send("ada", "b", "keep-alive");
  trio.decide(2, {.keepAlives = {7}, .began = 9'000});
  strips.send("b", "ada", base::text("second 9: TTL ", left(2, 9'000), " s"));

  const auto revocations = trio.decide(1, {.began = 11'000});
  strips.note("a", revocations.empty() ? "second 11: lease is valid"
                                       : "second 11: lease has expired");
  trio.stuck = raft::kNone;
  trio.work();
  strips.state("a", "follower", term());
  trio.propose(1, revocations);
  strips.send("a", "b", "MsgProp: revoke lease");
  const bool isThere = !trio.members.at(2).state.kv.range({"lock"})->empty();
  strips.note("b", isThere ? "Ada still holds the lock"
                           : "revokes the lease; Ada loses the lock");
  strips.print();
}
