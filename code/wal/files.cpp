// Tested by wal/files_test.cpp.
#include "wal/files.hpp"

#include <charconv>

#include "base/text.hpp"
#include "wal/error.hpp"

namespace wal {
namespace {

constexpr std::size_t kDigits = 16;
constexpr std::string_view kEnd = ".wal";

std::optional<Segment> read(std::string_view name) {
  if (!isOwnName(name, kEnd)) return {};
  const auto number = readHex(name.substr(0, kDigits));
  const auto index = readHex(name.substr(kDigits + 1, kDigits));
  if (!number || !index) return {};
  return Segment{*number, *index};
}

}  // namespace

std::string hex(std::uint64_t number) {
  std::string digits;
  base::appendNumber(digits, number, 16);
  return std::string(kDigits - digits.size(), '0') + digits;
}

std::optional<std::uint64_t> readHex(std::string_view digits) {
  std::uint64_t number = 0;
  const char* const end = digits.data() + digits.size();
  const auto read = std::from_chars(digits.data(), end, number, 16);
  if (read.ec != std::errc() || read.ptr != end) return std::nullopt;
  return number;
}

std::string nameOf(const Segment& segment) {
  return base::text(hex(segment.number), "-", hex(segment.index), kEnd);
}

base::Result<std::vector<Segment>> segmentsIn(const fs::Directory& directory) {
  const auto names = directory.names();
  if (!names) return names.error();
  std::vector<Segment> found;
  for (const std::string& name : *names) {
    if (const auto segment = read(name)) found.push_back(*segment);
  }
  return found;  // sorted, because the names are sorted and have a fixed width
}

base::Result<std::vector<Segment>> segmentsFrom(const fs::Directory& directory,
                                                raft::Index index) {
  base::Result<std::vector<Segment>> segments = segmentsIn(directory);
  if (!segments) return segments;
  // Search backwards: indexes in names can decrease if a new leader truncated the log.
  auto behind = segments->end();
  while (behind != segments->begin() && (behind - 1)->index > index) --behind;
  if (behind == segments->begin()) return make_error_code(Errc::FileNotFound);
  segments->erase(segments->begin(), behind - 1);
  for (std::size_t i = 1; i < segments->size(); ++i) {
    if ((*segments)[i].number != (*segments)[i - 1].number + 1) {
      return make_error_code(Errc::FileNotFound);
    }
  }
  return segments;
}

}  // namespace wal
