// A copy of the store is written to the database file while the store applies more
// entries and compacts the copied records. Then the member restarts from that file and
// replays its log.
#include <string>
#include <vector>

#include "apply/apply.hpp"
#include "backend/schema.hpp"
#include "base/text.hpp"
#include "bolt/memory_file.hpp"
#include "etcdserverpb/codec.hpp"
#include "strips.hpp"

namespace {

namespace pb = etcdserverpb;
using base::text;

class Play {
 public:
  void add(const std::string& words, pb::Request request) {
    const std::string data =
        pb::marshal(pb::InternalRaftRequest{.request = std::move(request)});
    log_.push_back({words, {.term = 1, .index = log_.size() + 1, .data = data}});
    apply(log_.back());
  }
  void copy() {
    copy_ = backend::databaseOf(store_);
    strips_.send("store", "file", "copy, to be written later");
  }
  void write() {
    (void)backend::save(copy_, file_);
    const backend::Contents found = read();
    std::string values;
    for (const auto& [at, kv] : found.state.kv.bucket())
      values += text(kv.value.view(), ", ");
    strips_.note(
        "file", text("holds ", values, "consistent index ", found.state.consistentIndex));
  }
  void restart() {
    store_ = read();
    strips_.send("file", "store", "state loaded at restart");
    for (const Entry& entry : log_) apply(entry);
    strips_.print();
  }

 private:
  using Entry = std::pair<std::string, raftpb::Entry>;

  backend::Contents read() const { return *backend::contentsOf(*backend::load(file_)); }
  void apply(const Entry& each) {
    const auto& [words, entry] = each;
    const bool isKnown = entry.index <= store_.state.consistentIndex;
    (void)apply::applyEntry(store_.state, entry);
    strips_.send("log", "store", text("entry ", entry.index, ": ", words));
    const mvcc::Store& kv = store_.state.kv;
    strips_.note("store",
                 isKnown ? "skips the entry: already applied"
                         : text("revision ", kv.currentRev(), ", records: ", kv.size()));
  }

  backend::Contents store_;
  backend::Database copy_;
  bolt::MemoryFile file_;
  std::vector<Entry> log_;
  scenes::Strips strips_{"The database file is written in the background",
                         {{"log", "log"}, {"store", "store"}, {"file", "database file"}}};
};

}  // namespace

int main() {
  Play play;
  play.add("put blue", pb::PutRequest{.key = "colour", .value = "blue"});
  play.add("put red", pb::PutRequest{.key = "colour", .value = "red"});
  play.copy();
  play.add("put green", pb::PutRequest{.key = "colour", .value = "green"});
  play.add("compact 4", pb::CompactionRequest{.revision = 4});
  play.write();
  play.restart();
}
