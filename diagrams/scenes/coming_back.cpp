// A member crashes and restarts. The scene shows what the application receives before and
// after the crash.
#include <algorithm>
#include <string>

#include "base/text.hpp"
#include "fs/memory_disk.hpp"
#include "server/examples/notes.hpp"
#include "server/storage/member.hpp"
#include "strips.hpp"

namespace {

using base::text;

std::string inOneLine(std::string lines) {
  if (lines.ends_with('\n')) lines.pop_back();
  std::ranges::replace(lines, '\n', ' ');
  return lines;
}

// Wraps the application `Notes`, and draws each call to it.
class Told final : public server::Application {
 public:
  explicit Told(scenes::Strips& play) : play_(play) {}

  void apply(const raftpb::Entry& entry) override {
    notes.apply(entry);
    play_.send("raft", "application",
               text("apply entry ", entry.index, ": ", entry.data.view()));
  }
  std::string save() const override {
    play_.send("application", "disk", text("snapshot: ", inOneLine(notes.save())));
    return notes.save();
  }
  void restore(std::string_view state) override {
    notes.restore(state);
    play_.send("disk", "application", text("snapshot: ", inOneLine(notes.save())));
  }

  server::Notes notes;

 private:
  scenes::Strips& play_;
};

// One run of the member, from its start to its crash.
class Life {
 public:
  Life(scenes::Strips& play, fs::MemoryDisk& disk)
      : play_(play),
        application_(play),
        member_(*server::Member::open(disk, 1, application_,
                                      {.snapshotCount = 4, .catchUpEntries = 4})),
        node_(member_.config()) {
    if (member_.isNew()) {
      node_.bootstrap({{.id = 1}});
    } else {
      const raft::Index last = member_.config().storage->lastIndex();
      play.send("disk", "raft", text("WAL entries up to ", last));
    }
    work();
    (void)node_.campaign();
    work();
  }
  void add(const std::string& note) {
    (void)node_.propose(note);
    work();
  }
  void sayWhatItHas() {
    play_.note("application", text("list = ", inOneLine(application_.notes.save())));
  }

 private:
  void work() {
    if (!node_.hasReady()) return;
    for (const raftpb::Entry& entry : node_.readyWithoutAccept().entries) {
      if (entry.data.empty() || entry.type != raftpb::EntryType::EntryNormal) continue;
      play_.send("raft", "disk",
                 text("write entry ", entry.index, ": ", entry.data.view()));
    }
    (void)carryOut(node_, member_, [](const raftpb::Message&) {});
  }

  scenes::Strips& play_;
  Told application_;
  server::Member member_;
  raft::RawNode node_;
};

}  // namespace

int main() {
  scenes::Strips play(
      "A member recovers from its snapshot and its WAL",
      {{"raft", "Raft"}, {"application", "application"}, {"disk", "disk"}});
  fs::MemoryDisk disk;
  {
    Life life(play, disk);
    for (const char* note : {"bread", "milk", "tea"}) life.add(note);
    life.sayWhatItHas();
  }
  for (const char* lane : {"raft", "application"}) play.crash(lane);
  for (const char* lane : {"raft", "application"}) play.restart(lane);
  Life life(play, disk);
  life.sayWhatItHas();
  play.print();
}
