// Encodes a revision as a database key. Tested by mvcc/revision_test.cpp.
#include "mvcc/revision.hpp"

namespace mvcc {
namespace {

void putBigEndian(std::string& out, std::int64_t number) {
  for (int shift = 56; shift >= 0; shift -= 8) {
    out += static_cast<char>(static_cast<std::uint64_t>(number) >> shift);
  }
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
    std::uint64_t number = 0;
    for (const char byte : bytes.substr(at, 8)) {
      number = number << 8U | static_cast<unsigned char>(byte);
    }
    return static_cast<std::int64_t>(number);
  };
  const BucketKey key{{numberAt(0), numberAt(9)}, bytes.size() > 17};
  const bool isOne = key.revision.main > 0 && key.revision.sub >= 0;
  return isOne && key.encode() == bytes ? std::optional(key) : std::nullopt;
}

#endif
}  // namespace mvcc
