// database: inspects an etcd database file, or measures how long writing a file takes.
//
//   database FILE              prints its meta data, buckets and the hash of its keys
//   database FILE KEYS BYTES   writes KEYS keys with values of BYTES bytes to a new file
#include <sys/resource.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

#include "backend/schema.hpp"
#include "base/text.hpp"
#include "bolt/reader.hpp"
#include "fs/posix.hpp"

namespace {

using base::Error;
using base::text;
using Clock = std::chrono::steady_clock;

Error show(const fs::File& file) {
  auto database = backend::load(file);
  if (!database) return database.error();
  const bolt::Meta meta = *bolt::readMeta(file);
  std::puts(text(meta.pages, " pages of ", meta.pageSize, " bytes, the root is page ",
                 meta.root.root, "\nkey: ", database->keys.size())
                .c_str());
  for (const auto& [name, rows] : database->buckets) {
    std::puts(text(name, ": ", rows.size()).c_str());
  }
  const auto contents = backend::contentsOf(*std::move(database));
  if (!contents) return contents.error();
  const mvcc::Store& kv = contents->state.kv;
  std::puts(text("revision ", kv.currentRev(), ", compacted ", kv.compactRev(), ", hash ",
                 *kv.hashByRev())
                .c_str());
  return {};
}

long peakMegabytes() {
  rusage used{};
  ::getrusage(RUSAGE_SELF, &used);
  return used.ru_maxrss / 1024;
}

long long millisecondsSince(Clock::time_point start) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - start)
      .count();
}

Error measure(fs::File& file, std::size_t keys, std::size_t bytes) {
  backend::Contents contents;
  const std::string value(bytes, 'x');
  for (std::size_t i = 0; i < keys; ++i) contents.state.kv.put(text("key", i), value);
  const long before = peakMegabytes();
  const auto start = Clock::now();
  const backend::Database copy = backend::databaseOf(contents);
  const long long copied = millisecondsSince(start);
  if (const Error error = backend::save(copy, file)) return error;
  if (const Error error = file.sync()) return error;
  std::puts(text("copied in ", copied, " ms; ", *file.size() >> 20U,
                 " MB written and synced in ", millisecondsSince(start), " ms; memory ",
                 before, " MB before, ", peakMegabytes(), " MB at most")
                .c_str());
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2 && argc != 4) {
    std::fputs("database: write: database FILE, or: database FILE KEYS BYTES\n", stderr);
    return 1;
  }
  const auto number = [argv](int i) { return std::strtoull(argv[i], nullptr, 10); };
  const auto path = std::filesystem::absolute(argv[1]);
  const auto directory = fs::openDirectory(path.parent_path());
  Error error = directory.error();
  if (directory) {
    const std::string name = path.filename();
    const auto file = argc == 2 ? (*directory)->open(name) : (*directory)->create(name);
    error = file.error();
    if (file) error = argc == 2 ? show(**file) : measure(**file, number(2), number(3));
  }
  if (error) std::fprintf(stderr, "database: %s: %s\n", argv[1], error.message().c_str());
  return error ? 1 : 0;
}
