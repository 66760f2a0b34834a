// Prints the same in every run.
#include <cstdio>
#include <string>

#include "bolt/memory_file.hpp"
#include "bolt/writer.hpp"

namespace {

void write(int keys, std::size_t bytes) {
  bolt::MemoryFile file;
  bolt::Writer writer(file);
  for (int i = 0; i < keys; ++i) {
    writer.add("number " + std::to_string(i), std::string(bytes, 'x'));  // 8-byte key
  }
  writer.endBucket("bucket");
  (void)writer.finish();
  std::printf("%d of %zu bytes: %zu\n", keys, bytes, file.bytes.size() / bolt::kPageSize);
}

}  // namespace

int main() {
  write(1, 100);
  write(1, 1000);
  write(3, 1000);
  write(4, 1000);
  write(1, 10'000);
}
