// A transaction puts a key and reads at a revision that doesn't exist. The members that
// nobody waits for save themselves the read.
#include <array>
#include <string>

#include "apply/naive.hpp"
#include "base/text.hpp"
#include "strips.hpp"

int main() {
  namespace pb = etcdserverpb;
  using base::text;
  scenes::Strips strips(
      "One entry, three members",
      {{"client", "client"}, {"1", "member 1"}, {"2", "member 2"}, {"3", "member 3"}});
  const pb::TxnRequest txn{{},
                           {{pb::PutRequest{.key = "door", .value = "open"}},
                            {pb::RangeRequest{.key = "door", .revision = 99}}},
                           {}};
  std::array<apply::State, 3> members;

  strips.send("client", "1", "put door, then read it at 99");
  strips.send("1", "2", "the entry is committed");
  strips.send("1", "3", "the entry is committed");
  const base::Error refusal = apply::naiveTxn(members[0], txn, true).error();
  strips.note("1", "checks the put and the read");
  strips.send("1", "client", refusal ? "refused: a future revision" : "done");
  for (const std::size_t other : {1U, 2U}) {
    const auto done = apply::naiveTxn(members[other], txn, false);
    strips.note(text(other + 1), done ? "leaves out the read, and puts" : "refuses");
  }
  for (const std::size_t asked : {0U, 1U}) {
    const auto found = *members[asked].kv.range({.key = "door"});
    strips.send("client", text(asked + 1), "get door");
    strips.send(text(asked + 1), "client",
                found.empty() ? "there is none" : std::string(found.front().value));
  }
  strips.print();
}
