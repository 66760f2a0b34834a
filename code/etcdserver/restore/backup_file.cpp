// Verifies the checksum of a backup before it is restored. Tested by
// etcdserver/restore/backup_file_test.cpp.
#include "etcdserver/restore/backup_file.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <system_error>

#include "bolt/error.hpp"
#include "bolt/reader.hpp"
#include "etcdserver/encoding/sha256.hpp"
#include "wal/files.hpp"

namespace etcdserver {
namespace {

// Returns the SHA-256 checksum of the first `size` bytes.
base::Result<std::string> checksumOf(const fs::File& file, std::uint64_t size) {
  constexpr std::uint64_t kReadBytes = 1U << 20U;
  Sha256 checksum;
  for (std::uint64_t at = 0; at < size; at += kReadBytes) {
    const auto piece = file.read(at, std::min(kReadBytes, size - at));
    if (!piece) return piece.error();
    checksum.add(*piece);
  }
  return checksum.take();
}

}  // namespace

base::Result<Checksum> verifyBackup(const fs::File& file) {
  constexpr std::uint64_t kSectorBytes = 512;  // every page size is a multiple of it
  const auto size = file.size();
  if (!size) return size.error();
  const std::uint64_t extra = *size % kSectorBytes;
  if (extra != Sha256::kSize) {
    if (const base::Error error = bolt::readMeta(file).error()) return error;
    if (extra != 0) return base::Error(bolt::Errc::Damaged);
    return Checksum::Missing;
  }
  const auto computed = checksumOf(file, *size - extra);
  if (!computed) return computed.error();
  const auto stored = file.read(*size - extra, Sha256::kSize);
  if (!stored) return stored.error();
  if (*stored != *computed) return base::Error(bolt::Errc::Damaged);
  return Checksum::Verified;
}

// A member names a snapshot's file after its index, or its term and index, with 16
// hexadecimal digits each. A backup called "monday.snap.db" must not pass for such a
// file.
bool isMemberDatabase(std::string_view path) {
  std::error_code ignored;
  const auto whole = std::filesystem::absolute(path, ignored).lexically_normal();
  const std::string name = whole.filename().string();
  if (name == "db") return whole.parent_path().filename() == "snap";
  const std::string withTerm = wal::hex(0) + "-" + name;  // etcd's names have no term
  return wal::isOwnName(name, ".snap.db") || wal::isOwnName(withTerm, ".snap.db");
}

}  // namespace etcdserver
