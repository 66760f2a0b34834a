// A transaction puts a key and then reads at a future revision. The members without a
// waiting client omit the read, so the stores diverge.
#include <array>
#include <string>

#include "apply/naive.hpp"
#include "base/text.hpp"
#include "strips.hpp"

int main() {
  namespace pb = etcdserverpb;
  using base::text;
  scenes::Strips strips(
      "Three members apply the same transaction",
      {{"client", "client"}, {"1", "member 1"}, {"2", "member 2"}, {"3", "member 3"}});
  const pb::TxnRequest txn{{},
                           {{pb::PutRequest{.key = "door", .value = "open"}},
                            {pb::RangeRequest{.key = "door", .revision = 99}}},
                           {}};
  std::array<apply::State, 3> members;

  strips.send("client", "1", "put door, read at revision 99");
  strips.send("1", "2", "committed entry");
  strips.send("1", "3", "committed entry");
  const base::Error refusal = apply::naiveTxn(members[0], txn, true).error();
  strips.note("1", "checks the put and the read");
  strips.send("1", "client", refusal ? "error: future revision" : "OK");
  for (const std::size_t other : {1U, 2U}) {
    const auto done = apply::naiveTxn(members[other], txn, false);
    strips.note(text(other + 1),
                done ? "omits the read, executes the put" : "rejects the transaction");
  }
  for (const std::size_t asked : {0U, 1U}) {
    const auto found = *members[asked].kv.range({.key = "door"});
    strips.send("client", text(asked + 1), "get door");
    strips.send(
        text(asked + 1), "client",
        found.empty() ? "key not found" : text("door = ", found.front().value.view()));
  }
  strips.print();
}
