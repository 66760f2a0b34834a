// Prints the same in every run.
#include <cstdio>

#include "rafttest/histories_test.hpp"

namespace {

using namespace rafttest::test;

const History kRecorded = {
    put("blue", 0, 4),        //
    put("red", 3, 14),        //
    put("green", 8, kNever),  //
    put("gold", 12, kNever),  //
    get("green", 15, 16),
};

bool mayReturn(const std::optional<std::string>& value, unsigned call, unsigned end) {
  History history = kRecorded;
  history.push_back(get(value, call, end));
  return isLinearizable(history);
}

void probe(unsigned call, unsigned end) {
  std::printf("from %u to %u:", call, end);
  if (mayReturn(kAbsent, call, end)) std::printf(" absent");
  for (const char* value : {"blue", "red", "green", "gold"}) {
    if (mayReturn(value, call, end)) std::printf(" %s", value);
  }
  std::printf("\n");
}

}  // namespace

int main() {
  probe(1, 2);
  probe(5, 6);
  probe(9, 10);
  probe(13, 14);
  probe(17, 18);
}
