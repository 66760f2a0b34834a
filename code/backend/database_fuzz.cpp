// Changes arbitrary bytes of a database file. The file must either be rejected, or load
// as a state that can be saved and loaded again.
#include <cstddef>
#include <cstdint>
#include <tuple>

#include "apply/apply.hpp"
#include "backend/schema.hpp"
#include "base/check.hpp"
#include "bolt/memory_file.hpp"

namespace {

std::string aDatabase() {
  namespace pb = etcdserverpb;
  backend::Contents contents;
  apply::State& state = contents.state;
  state.leases[7] = {};
  state.alarms.insert({.memberId = 1, .alarm = pb::AlarmType::NoSpace});
  for (const char* key : {"a", "b", "a", "c"})
    state.kv.put(key, std::string(1500, 'v'), 7);
  state.kv.deleteRange({.key = "b"});
  std::ignore = state.kv.compact(4);
  bolt::MemoryFile file;
  std::ignore = backend::save(backend::databaseOf(contents), file);
  return file.bytes;
}

base::Result<backend::Contents> contentsIn(const fs::File& file) {
  auto database = backend::load(file);
  if (!database) return database.error();
  return backend::contentsOf(*std::move(database));
}

}  // namespace

// Each three bytes of the input give a page, an offset near its start, and the new byte.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const std::string whole = aDatabase();
  bolt::MemoryFile file(whole);
  for (std::size_t i = 0; i + 3 <= size; i += 3) {
    const std::size_t page = data[i] & 15U;
    const std::size_t at = page * 4096 + (data[i] >> 6U) * 256U + data[i + 1];
    file.bytes[at % whole.size()] = static_cast<char>(data[i + 2]);
  }
  const auto contents = contentsIn(file);
  if (!contents) return 0;
  bolt::MemoryFile second;
  std::ignore = backend::save(backend::databaseOf(*contents), second);
  const auto again = contentsIn(second);
  RAFT_CHECK(again && again->state.kv.bucket().sum() == contents->state.kv.bucket().sum(),
             "what we write, we read");
  return 0;
}
