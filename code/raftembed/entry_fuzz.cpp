// A fuzzer for log entries. No input may crash the parser, and an entry that it accepts
// must have exactly one encoding. To run the fuzzer, see raftpb/codec_fuzz.cpp.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.hpp"
#include "raftembed/entry.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  for (const std::string& input : {bytes, "embed.1 " + bytes}) {
    const auto entry = raftembed::decode(input);
    RAFT_CHECK(!entry || encode(*entry) == input, "an entry has one encoding");
  }
  return 0;
}
