// Prints the same in every run.
#include <cstdio>
#include <string>

#include "apply/txn.hpp"

namespace {

using namespace etcdserverpb;

RequestOp put(const char* key, const char* value, std::int64_t lease = 0) {
  return {PutRequest{.key = key, .value = value, .lease = lease}};
}

Compare value(const char* key, CompareResult is, const char* what) {
  return {.result = is, .target = CompareTarget::Value, .key = key, .value = what};
}

}  // namespace

int main() {
  const Compare aIsNew{.target = CompareTarget::Create, .key = "a", .createRevision = 0};
  const TxnRequest inner{
      {value("a", CompareResult::Equal, "2")}, {put("b", "new")}, {put("b", "old")}};
  const TxnRequest all[] = {
      {{aIsNew}, {put("a", "1"), put("c", "1")}, {}},
      {{value("b", CompareResult::NotEqual, "1")}, {put("b", "1")}, {}},
      {{aIsNew}, {}, {put("b", "2"), put("c", "2", 7)}},  // lease 7 does not exist
      {{}, {put("a", "2"), {inner}}, {}}};

  apply::State state;
  int number = 0;
  for (const TxnRequest& each : all) {
    const auto result = apply::txn(state, each);
    const auto b = *state.kv.range({.key = "b"});
    std::printf("%d: %s, revision %d, b is %s\n", ++number,
                !result             ? "refused"
                : result->succeeded ? "then"
                                    : "else",
                static_cast<int>(state.kv.currentRev()),
                b.empty() ? "-" : std::string(b.front().value).c_str());
  }
}
