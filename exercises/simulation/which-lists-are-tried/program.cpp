// Which lists does the shrinker try? Each event is a letter.
#include <cstdint>
#include <cstdio>
#include <string>
#include <vector>

#include "sim/run.hpp"

std::string lettersOf(const std::vector<sim::Op>& ops) {
  std::string letters;
  for (const sim::Op& op : ops) letters += static_cast<char>(op.number);
  return letters;
}

int main() {
  const std::string all = "abcdefgh";
  const std::string needed = "cf";
  std::vector<sim::Op> ops;
  for (const char letter : all) ops.push_back({.number = std::uint64_t(letter)});

  int calls = 0;
  ops = sim::shrink(ops, [&](const std::vector<sim::Op>& fewer) {
    const std::string letters = lettersOf(fewer);
    if (++calls <= 5) std::printf("list %d: %s\n", calls, letters.c_str());
    return letters.find(needed[0]) != letters.npos &&
           letters.find(needed[1]) != letters.npos;
  });
  std::printf("calls: %d\nresult: %s\n", calls, lettersOf(ops).c_str());
}
