// Tracks the reads that await confirmation. Tested by raft/read_only_test.cpp.
#include "raft/read_only.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "base/endian.hpp"

namespace raft {
namespace {

constexpr std::size_t kWidth = 8;  // bytes in a heartbeat context, little-endian

std::string encoded(std::uint64_t number) {
  return base::littleEndian(number);
}

}  // namespace

std::uint64_t readsIn(const base::Bytes& context) {
  return context.size() == kWidth ? base::readLittleEndian(context) : 0;
}

void ReadOnly::addRequest(Index committed, raftpb::Message request) {
  unconfirmedReads_.push_back({std::move(request), committed});
}

void ReadOnly::recvAck(NodeId from, const base::Bytes& context) {
  const std::uint64_t number = readsIn(context);
  if (number > asked()) return;
  std::uint64_t& highest = acks_[from];
  highest = std::max(highest, number);
}

std::vector<ReadIndexRequest> ReadOnly::maybeAdvance(const quorum::JointConfig& voters) {
  const std::uint64_t confirmed = voters.committedIndex([this](NodeId id) {
    const auto ack = acks_.find(id);
    return ack == acks_.end() ? 0 : ack->second;
  });
  if (confirmed <= confirmedReads_) return {};
  const auto begin = unconfirmedReads_.begin();
  const auto end = begin + static_cast<std::ptrdiff_t>(confirmed - confirmedReads_);
  std::vector<ReadIndexRequest> reads(std::make_move_iterator(begin),
                                      std::make_move_iterator(end));
  unconfirmedReads_.erase(begin, end);
  confirmedReads_ = confirmed;
  return reads;
}

base::Bytes ReadOnly::heartbeatCtx() const {
  return isWaiting() ? encoded(asked()) : base::Bytes();
}

}  // namespace raft
