// Two clients read from a follower. The follower requests a read index from the leader,
// and the second client's read arrives while the response is in flight.
#include <string>

#include "server/driver/reads.hpp"
#include "strips.hpp"

int main() {
  scenes::Strips play("A second read arrives during a ReadIndex request",
                      {{"one", "client 1"},
                       {"two", "client 2"},
                       {"follower", "follower"},
                       {"leader", "leader"}});
  server::Reads reads(2);
  const auto comes = [&](const std::string& client) {
    play.send(client, "follower", "GET colour");
    reads.add([&play, client] { play.send("follower", client, "value"); });
  };
  const auto question = [&] {
    const base::Bytes name = *reads.ask();
    play.send("follower", "leader", "MsgReadIndex");
    return name;
  };

  comes("one");
  const base::Bytes first = question();
  play.note("leader", "read index is 7");
  play.note("leader", "commits entry 8");
  comes("two");
  play.note("follower", reads.ask() ? "sends a second request"
                                    : "queues the read for the next request");
  play.send("leader", "follower", "MsgReadIndexResp: 7");
  reads.confirm({.index = 7, .requestCtx = first});
  play.note("follower", "applies entry 7");
  reads.apply(7);
  const base::Bytes second = question();
  play.send("leader", "follower", "MsgReadIndexResp: 8");
  reads.confirm({.index = 8, .requestCtx = second});
  reads.apply(7);
  play.note("follower", "applies entry 8");
  reads.apply(8);
  play.print();
}
