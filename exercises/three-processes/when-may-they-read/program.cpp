// Prints the same in every run.
#include <cstdio>

#include "server/driver/reads.hpp"

int main() {
  server::Reads reads(2);
  raft::Index applied = 2;
  const auto apply = [&](raft::Index index) { reads.apply(applied = index); };
  const auto addReader = [&](const char* name) {
    reads.add([name, &applied] {
      std::printf("%s: %llu\n", name, static_cast<unsigned long long>(applied));
    });
  };

  addReader("Ann");
  const auto first = *reads.ask();  // the leader has committed 4
  addReader("Ben");
  apply(3);
  reads.confirm({.index = 4, .requestCtx = first});
  addReader("Cleo");
  apply(5);
  const auto second = *reads.ask();  // the leader has committed 6
  reads.confirm({.index = 6, .requestCtx = second});
  apply(6);
}
