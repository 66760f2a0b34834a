// Prints the same in every run.
#include <cstdio>
#include <string>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

// Notes, and a list of what was applied since the start.
class Counted final : public server::Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    notes_.apply(entry);
    applied += " ";
    applied += entry.data.view();
  }
  std::string save() const override { return notes_.save(); }
  void restore(std::string_view state) override { notes_.restore(state); }

  std::string applied;

 private:
  server::Notes notes_;
};

// From a start to a kill.
void live(fs::MemoryDisk& disk, const char* name, const std::string& notes) {
  constexpr server::Limits limits = {
      .snapshotCount = 5, .catchUpEntries = 5, .segmentSize = 65'536};
  const auto nobody = [](const raftpb::Message&) {};
  Counted application;
  server::Member member = *server::Member::open(disk, 1, application, limits);
  raft::RawNode node(member.config());
  if (member.isNew()) node.bootstrap({{.id = 1}});
  (void)carryOut(node, member, nobody);
  (void)node.campaign();
  (void)carryOut(node, member, nobody);
  for (const char note : notes) {
    (void)node.propose(std::string(1, note));
    (void)carryOut(node, member, nobody);
  }
  std::printf("%s:%s\n", name, application.applied.c_str());
}

}  // namespace

int main() {
  fs::MemoryDisk disk;
  live(disk, "first life", "1234");
  live(disk, "second life", "5");
  live(disk, "third life", "");
}
