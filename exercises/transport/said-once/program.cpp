// Prints the same in every run.
#include <cstdio>
#include <string>

#include "rafthttp/codec.hpp"

namespace {

rafthttp::MsgAppV2Codec codec(1, 2);

// Encodes a MsgApp with `count` entries that follow the entry with `index` and `logTerm`,
// and prints its type byte.
void send(const char* what, raftpb::Term term, raftpb::Index index, raftpb::Term logTerm,
          int count) {
  raftpb::Message m{.type = raftpb::MessageType::MsgApp,
                    .to = 2,
                    .from = 1,
                    .term = term,
                    .logTerm = logTerm,
                    .index = index};
  for (int i = 0; i < count; ++i) m.entries.push_back({.term = term, .index = ++index});
  std::string bytes;
  codec.encode(m, bytes);
  std::printf("%s: %d\n", what, bytes[0]);
}

}  // namespace

int main() {
  send("term 3, entry 8", 3, 7, 3, 1);
  send("term 3, entries 9 and 10", 3, 8, 3, 2);
  send("term 3, nothing new behind 10", 3, 10, 3, 0);
  send("term 3, entry 11", 3, 10, 3, 1);
  send("term 3, entry 9 once more", 3, 8, 3, 1);
  send("term 5, entry 10, behind one of term 3", 5, 9, 3, 1);
  send("term 5, entry 11", 5, 10, 5, 1);
}
