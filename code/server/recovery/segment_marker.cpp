// Reads and writes the segment marker, and updates it when the log gets a new segment.
// Tested by server/recovery/segment_marker_test.cpp.
#include "server/recovery/segment_marker.hpp"

#include <cstddef>
#include <sstream>
#include <string>
#include <system_error>
#include <vector>

#include "base/crc32c.hpp"
#include "base/text.hpp"
#include "fs/replace.hpp"
#include "raft/logger.hpp"
#include "wal/error.hpp"
#include "wal/files.hpp"

namespace server {
namespace {

constexpr int kMarkerFormat = 1;
constexpr std::size_t kMaxMarkerBytes = 128;

std::string markerLine(raft::NodeId id, const std::string& segment) {
  const std::string fields = base::text(kMarkerFormat, " ", raft::hex(id), " ", segment);
  return base::text(fields, " ", raft::hex(base::crc32c(0, fields)), "\n");
}

// Returns the segment's name, or an empty text if member `id` has no valid marker.
base::Result<std::string> markedSegment(fs::Directory& directory, raft::NodeId id) {
  const auto file = directory.open(kSegmentMarkerFile);
  if (file.error() == std::errc::no_such_file_or_directory) return std::string();
  const auto line = file ? (*file)->read(0, kMaxMarkerBytes) : file.error();
  if (!line) return line;
  std::string format, member, segment;
  std::istringstream(*line) >> format >> member >> segment;
  return *line == markerLine(id, segment) ? segment : std::string();
}

class MarkingDirectory final : public fs::Directory {
 public:
  MarkingDirectory(fs::Directory& inner, raft::NodeId id) : inner_(inner), id_(id) {}

  fs::Result<std::vector<std::string>> names() const override { return inner_.names(); }
  fs::Result<fs::FilePtr> open(const std::string& name) override {
    return inner_.open(name);
  }
  fs::Result<fs::FilePtr> create(const std::string& name) override {
    return inner_.create(name);
  }
  fs::Error remove(const std::string& name) override { return inner_.remove(name); }
  fs::Error sync() override { return inner_.sync(); }

  // The log gives a segment its name only after the segment's header is fsynced.
  fs::Error rename(const std::string& from, const std::string& to) override {
    if (const fs::Error error = inner_.rename(from, to)) return error;
    return to.ends_with(".wal") ? markNewestSegment(inner_, id_) : fs::Error();
  }

 private:
  fs::Directory& inner_;
  const raft::NodeId id_;
};

}  // namespace

std::unique_ptr<fs::Directory> withSegmentMarker(fs::Directory& directory,
                                                 raft::NodeId id) {
  return std::make_unique<MarkingDirectory>(directory, id);
}

base::Error markNewestSegment(fs::Directory& directory, raft::NodeId id) {
  const auto segments = wal::segmentsIn(directory);
  if (!segments) return segments.error();
  if (segments->empty() || segments->back().number == 0) return {};
  const std::string newest = wal::nameOf(segments->back());
  const auto marked = markedSegment(directory, id);
  if (!marked || *marked == newest) return marked.error();
  // Without this fsync, a power cut could keep the marker and lose the segment's name.
  if (const base::Error error = directory.sync()) return error;
  return fs::replaceFile(directory, kSegmentMarkerFile, markerLine(id, newest));
}

base::Result<std::optional<Damage>> findMissingSegment(fs::Directory& directory,
                                                       raft::NodeId id) {
  const auto marked = markedSegment(directory, id);
  if (!marked) return marked.error();
  const auto segments = wal::segmentsIn(directory);
  if (!segments) return segments.error();
  const auto number = wal::readHex(marked->substr(0, marked->find('-')));
  if (!number || (!segments->empty() && segments->back().number >= *number)) {
    return std::optional<Damage>();
  }
  return std::optional(Damage{.error = wal::Errc::FileNotFound,
                              .file = *marked,
                              .reason = "the newest log segment is missing"});
}

}  // namespace server
