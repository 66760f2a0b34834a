// Prints the same in every run.
#include <cstdio>
#include <string>

#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"

namespace {

// An application that keeps notes, and lists the entries applied since its start.
class RecordingNotes final : public server::Application {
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

// Starts the member, proposes each character of `notes`, and stops without a shutdown.
void runOnce(fs::MemoryDisk& disk, const char* name, const std::string& notes) {
  constexpr server::Limits limits = {
      .snapshotCount = 5, .catchUpEntries = 5, .segmentSize = 65'536};
  const auto discard = [](const raftpb::Message&) {};
  RecordingNotes application;
  server::Member member = *server::Member::open(disk, 1, application, limits);
  raft::RawNode node(member.config());
  if (member.isNew()) node.bootstrap({{.id = 1}});
  (void)carryOut(node, member, discard);
  (void)node.campaign();
  (void)carryOut(node, member, discard);
  for (const char note : notes) {
    (void)node.propose(std::string(1, note));
    (void)carryOut(node, member, discard);
  }
  std::printf("%s:%s\n", name, application.applied.c_str());
}

}  // namespace

int main() {
  fs::MemoryDisk disk;
  runOnce(disk, "first life", "1234");
  runOnce(disk, "second life", "5");
  runOnce(disk, "third life", "");
}
