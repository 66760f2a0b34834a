// Two keys change, and a reader requests them at earlier revisions, before and after a
// compaction.
#include <string>

#include "base/text.hpp"
#include "mvcc/store.hpp"
#include "strips.hpp"

namespace {

using base::text;

class Play {
 public:
  void put(const std::string& key, const std::string& value) {
    strips_.note(key, text("revision ", store_.put(key, value), ": ", value));
  }
  void erase(const std::string& key) {
    store_.deleteRange({.key = key});
    strips_.note(key, text("revision ", store_.currentRev(), ": deleted"));
  }
  void ask(const std::string& key, std::int64_t atRev) {
    strips_.send("reader", key, text("read at revision ", atRev));
    const auto found = store_.range({.key = key}, atRev);
    if (!found) return strips_.send(key, "reader", found.error().message());
    const bool isThere = !found->empty();
    strips_.send(key, "reader",
                 isThere ? std::string(found->front().value) : "key not found");
  }
  void compact(std::int64_t atRev) {
    (void)store_.compact(atRev);
    strips_.note("reader", text("compacts at revision ", atRev));
  }
  void print() const { strips_.print(); }

 private:
  mvcc::Store store_;
  scenes::Strips strips_{
      "Reads at past revisions, before and after a compaction",
      {{"colour", "key: colour"}, {"reader", "reader"}, {"size", "key: size"}}};
};

}  // namespace

int main() {
  Play play;
  play.put("colour", "blue");
  play.put("size", "small");
  play.put("colour", "red");
  play.put("size", "large");
  play.erase("colour");
  play.ask("colour", 5);
  play.ask("size", 3);
  play.ask("colour", 6);
  play.compact(5);
  play.ask("colour", 5);
  play.ask("size", 3);
  play.print();
}
