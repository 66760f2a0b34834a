// The messages of the WAL's error codes. Tested by wal/wal_test.cpp.
#include "wal/error.hpp"

#include <string>

namespace wal {
namespace {

class WalCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "wal"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::CrcMismatch:
        return "walpb: crc mismatch";
      case Errc::MetadataConflict:
        return "wal: conflicting metadata found";
      case Errc::FileNotFound:
        return "wal: file not found";
      case Errc::SnapshotMismatch:
        return "wal: snapshot mismatch";
      case Errc::SnapshotNotFound:
        return "wal: snapshot not found";
      case Errc::SliceOutOfRange:
        return "wal: slice bounds out of range";
      case Errc::UnexpectedType:
        return "unexpected block type";
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const WalCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace wal
