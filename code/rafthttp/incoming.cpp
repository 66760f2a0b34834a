// Reads numbers and frames from a stream. Tested by rafthttp/codec_test.cpp.
#include "rafthttp/incoming.hpp"

#include "base/check.hpp"
#include "base/endian.hpp"

namespace rafthttp {
namespace {

constexpr std::size_t kNumber = 8;

std::uint64_t numberIn(std::string_view bytes) {
  return base::readBigEndian(bytes);
}

}  // namespace

void Incoming::add(std::string_view bytes) {
  RAFT_CHECK(taken_ <= bytes_.size(), "only bytes that have arrived are consumed");
  bytes_.erase(0, taken_);
  taken_ = 0;
  bytes_ += bytes;
}

std::optional<std::uint8_t> Incoming::byte() {
  if (rest().empty()) return std::nullopt;
  return static_cast<std::uint8_t>(bytes_[taken_++]);
}

std::optional<std::uint64_t> Incoming::number() {
  if (rest().size() < kNumber) return std::nullopt;
  const std::uint64_t number = numberIn(rest());
  taken_ += kNumber;
  return number;
}

std::optional<std::string_view> Incoming::frame() {
  if (rest().size() < kNumber) return std::nullopt;
  const std::uint64_t size = numberIn(rest());
  if (left_ < kNumber || size > left_ - kNumber) {
    fail(Errc::ExceedSizeLimit);
    return std::nullopt;
  }
  if (rest().size() - kNumber < size) return std::nullopt;
  const std::string_view frame = rest().substr(kNumber, static_cast<std::size_t>(size));
  taken_ += kNumber + frame.size();
  left_ -= kNumber + frame.size();
  return frame;
}

void putNumber(std::string& out, std::uint64_t number) {
  out += base::bigEndian(number);
}

void putFrame(std::string& out, std::string_view bytes) {
  putNumber(out, bytes.size());
  out += bytes;
}

}  // namespace rafthttp
