// notes: stores notes in a directory through Raft.
//
//   notes DIR [TEXT]        adds a note, if one is given, and prints all of them
//
// The program is a single-member cluster with its log on disk. It can be killed at any
// moment: every note that it has printed once is printed again by the next run.
#include <cstdio>

#include "fs/posix.hpp"
#include "server/examples/alone.hpp"
#include "server/examples/notes.hpp"

namespace {

server::Error addAndPrint(const std::string& place, const std::string& text) {
  const auto directory = fs::openDirectory(place);
  if (!directory) return directory.error();
  server::Notes notes;
  auto member = server::Member::open(**directory, 1, notes);
  if (!member) return member.error();
  server::Alone alone(*std::move(member));
  if (const auto error = alone.start()) return error;
  if (!text.empty()) {
    if (const auto error = alone.add(text)) return error;
  }
  std::printf("%s", notes.save().c_str());
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2 || argc > 3) {
    std::fprintf(stderr, "notes: expected a directory and a note: notes DIR [TEXT]\n");
    return 2;
  }
  const server::Error error = addAndPrint(argv[1], argc == 3 ? argv[2] : "");
  if (error) std::fprintf(stderr, "notes: %s: %s\n", argv[1], error.message().c_str());
  return error ? 1 : 0;
}
