// Encodes a revision as a database key. Tested by mvcc/revision_test.cpp.
#include "mvcc/revision.hpp"

#include "base/endian.hpp"

namespace mvcc {
namespace {

void putBigEndian(std::string& out, std::int64_t number) {
  out += base::bigEndian(static_cast<std::uint64_t>(number));
}

}  // namespace

std::string BucketKey::encode() const {
  std::string out;
  putBigEndian(out, revision.main);
  out += '_';
  putBigEndian(out, revision.sub);
  if (isTombstone) out += 't';
  return out;
}

#if STAGE >= DATABASE_FILE
std::optional<BucketKey> BucketKey::decode(std::string_view bytes) {
  if (bytes.size() < 17) return std::nullopt;
  const auto numberAt = [&](std::size_t at) {
    return static_cast<std::int64_t>(base::readBigEndian(bytes.substr(at)));
  };
  const BucketKey key{{numberAt(0), numberAt(9)}, bytes.size() > 17};
  const bool isOne = key.revision.main > 0 && key.revision.sub >= 0;
  return isOne && key.encode() == bytes ? std::optional(key) : std::nullopt;
}

#endif
}  // namespace mvcc
