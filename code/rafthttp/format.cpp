// Parses and writes format marks, and the format numbers in version strings. Tested by
// rafthttp/format_test.cpp.
#include "rafthttp/format.hpp"

#include <charconv>

#include "base/text.hpp"
#include "rafthttp/version.hpp"

namespace rafthttp {
namespace {

constexpr std::string_view kMark = "raftkv.";
constexpr std::string_view kEnd = " ";

class FormatCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "format"; }
  std::string message(int format) const override {
    return base::text("format ", format,
                      " is newer than this program, which reads up to ", kNewestFormat);
  }
};

unsigned numberAfter(std::string_view word, std::string_view text) {
  unsigned number = 1;
  const std::size_t at = text.find(word);
  if (at == std::string_view::npos) return number;
  text.remove_prefix(at + word.size());
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

bool canRead(const Formats& reader, const Formats& writer) {
  return reader.reads == 0 || reader.reads >= writer.has;
}

}  // namespace

std::string markOf(unsigned format) {
  return format < 2 ? "" : base::text(kMark, format, kEnd);
}

unsigned formatOf(std::string_view text) {
  return text.starts_with(kMark) ? numberAfter(kMark, text) : 1;
}

std::string_view contentOf(std::string_view text) {
  return formatOf(text) < 2 ? text : text.substr(text.find(kEnd) + 1);
}

Error newerFormat(unsigned format) {
  static const FormatCategory category;
  return {static_cast<int>(format), category};
}

Formats formatsIn(std::string_view version) {
  const std::size_t data = version.find('+');
  if (data == std::string_view::npos) return {};
  return {.reads = numberAfter("-reads.", version.substr(0, data)),
          .has = numberAfter(".", version.substr(data))};
}

std::string withFormats(std::string_view version, unsigned has) {
  const std::string_view number = version.substr(0, version.find_first_of("-+"));
  const std::string data = has < 2 ? "" : base::text(".", has);
  return base::text(number, "-reads.", kNewestFormat, "+raftkv", data);
}

std::string minClusterVersion(std::string_view said) {
  const std::string mark = markOf(formatsIn(said).has);
  return mark.empty() ? std::string(kMinClusterVersion)
                      : base::text(kMinClusterVersion, kEnd, mark, "and above");
}

Error checkFormats(std::string_view ours, std::string_view theirs,
                   std::string_view minCluster) {
  const Formats we = formatsIn(ours);
  const Formats they = formatsIn(theirs);
  if (!canRead(we, they) || !canRead(they, we)) return Errc::IncompatibleVersion;
  return checkVersionCompatibility(theirs, minCluster.substr(0, minCluster.find(kEnd)));
}

}  // namespace rafthttp
