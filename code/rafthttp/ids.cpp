// An ID is the first eight bytes of a SHA-1 hash. Tested by rafthttp/ids_test.cpp.
#include "rafthttp/ids.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <charconv>

#include "base/endian.hpp"
#include "base/text.hpp"
#include "rafthttp/incoming.hpp"

namespace rafthttp {
namespace {

std::uint64_t hashed(const std::string& text) {
  std::array<unsigned char, SHA_DIGEST_LENGTH> sum{};
  SHA1(reinterpret_cast<const unsigned char*>(text.data()), text.size(), sum.data());
  return base::readBigEndian({reinterpret_cast<const char*>(sum.data()), sum.size()});
}

}  // namespace

NodeId memberId(std::vector<std::string> peerUrls, std::string_view clusterToken,
                std::optional<std::int64_t> now) {
  std::ranges::sort(peerUrls);
  std::string text;
  for (const std::string& url : peerUrls) text += url;
  text += clusterToken;
  if (now) base::appendNumber(text, *now);
  return hashed(text);
}

std::uint64_t clusterId(std::vector<NodeId> members) {
  std::ranges::sort(members);
  std::string text;
  for (const NodeId id : members) putNumber(text, id);
  return hashed(text);
}

std::optional<std::uint64_t> idFromString(std::string_view text) {
  std::uint64_t id = 0;
  const char* const end = text.data() + text.size();
  const auto [at, error] = std::from_chars(text.data(), end, id, 16);
  if (error != std::errc() || at != end) return std::nullopt;
  return id;
}

}  // namespace rafthttp
