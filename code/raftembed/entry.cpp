// Encodes and parses log entries. Tested by raftembed/entry_test.cpp.
#include "raftembed/entry.hpp"

#include <random>

#include "base/endian.hpp"

namespace raftembed {
namespace {

constexpr std::string_view kEntryMark = "embed.1 ";
constexpr std::size_t kRequestIdBytes = 16;

}  // namespace

std::uint64_t randomId() {
  std::random_device device;
  return std::uniform_int_distribution<std::uint64_t>(1, UINT64_MAX >> 1U)(device);
}

std::string encode(const Entry& entry) {
  std::string data(kEntryMark);
  data += base::bigEndian(entry.session);
  data += base::bigEndian(entry.sequence);
  data += entry.command;
  return data;
}

std::optional<Entry> decode(std::string_view data) {
  if (!data.starts_with(kEntryMark)) return std::nullopt;
  data.remove_prefix(kEntryMark.size());
  if (data.size() < kRequestIdBytes) return std::nullopt;
  return Entry{base::readBigEndian(data), base::readBigEndian(data.substr(8)),
               data.substr(kRequestIdBytes)};
}

}  // namespace raftembed
