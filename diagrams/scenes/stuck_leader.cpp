// A leader's disk hangs, and its clock runs on. Three real nodes, and a lessor for each;
// the third one is not drawn. What the first decides is proposed without its term.
#include <string>

#include "base/text.hpp"
#include "lease/trio_test.hpp"
#include "strips.hpp"

int main() {
  namespace pb = etcdserverpb;
  scenes::Strips strips{
      "A lease, and two clocks",
      {{"a", "member 1", "leader"}, {"ada", "Ada"}, {"b", "member 2", "follower"}}};
  lease::Trio trio;
  const auto left = [&](raft::NodeId id, lease::Millis now) {
    const lease::Trio::Member& its = trio.members.at(id);
    return its.lessor.timeToLive(its.state.leases, {7}, now - 1).ttl;
  };
  const auto term = [&] { return trio.members.at(2).node->status().hardState.term; };

  trio.elect(1, 0);
  strips.send("ada", "a", "a lock, for 10 s");
  trio.propose(1, {pb::LeaseGrantRequest{10, 7}, pb::PutRequest{"lock", "Ada", 7}});
  trio.decide(1, {});
  strips.note("a", base::text("second 0: ", left(1, 0), " s are left"));
  trio.stuck = 1;
  strips.note("a", "its disk hangs");

  trio.elect(2, 2'000);
  strips.state("b", "leader", term());
  strips.send("ada", "b", "keep it alive");
  trio.decide(2, {.keepAlives = {7}, .began = 9'000});
  strips.send("b", "ada", base::text("second 9: ", left(2, 9'000), " s are left"));

  const auto revocations = trio.decide(1, {.began = 11'000});
  strips.note(
      "a", revocations.empty() ? "second 11: all is well" : "second 11: it has run out");
  trio.stuck = raft::kNone;
  trio.work();
  strips.state("a", "follower", term());
  trio.propose(1, revocations);
  strips.send("a", "b", "MsgProp: revoke");
  const bool isThere = !trio.members.at(2).state.kv.range({"lock"})->empty();
  strips.note("b", isThere ? "the lock is Ada's" : "the lock is free");
  strips.print();
}
