// Checks incoming messages for evidence of lost entries, and reads a recorded loss.
// Tested by server/recovery/lost_entries_test.cpp.
#include "server/recovery/lost_entries.hpp"

#include <algorithm>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/text.hpp"
#include "raft/util.hpp"

namespace server {
namespace {

using base::text;
using raftpb::MessageType;

class LostEntriesCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "lost entries"; }
  std::string message(int) const override { return "the log has lost committed entries"; }
};

bool isAcknowledgement(const raftpb::Message& m) {
  return m.type == MessageType::MsgAppResp && !m.reject;
}

}  // namespace

base::Error lostEntriesError() {
  static const LostEntriesCategory category;
  return {1, category};
}

// The file's name is the record, so an unreadable file prevents the start too.
std::optional<std::string> recordedLoss(fs::Directory& directory) {
  constexpr std::size_t kMaxEvidenceBytes = 512;
  const auto names = directory.names();
  if (!names || std::ranges::count(*names, kLostEntriesFile) == 0) return std::nullopt;
  const auto file = directory.open(kLostEntriesFile);
  if (!file) return file.error().message();
  const auto line = (*file)->read(0, kMaxEvidenceBytes);
  return line ? line->substr(0, line->find('\n')) : line.error().message();
}

LossDetector::LossDetector(std::shared_ptr<const raft::Storage> log)
    : log_(std::move(log)), termAtStart_(log_->initialState().hardState.term) {}

void LossDetector::onReady(raft::Term ledTerm, const raftpb::Entries& entries) {
  const csp::MutexLock lock(lock_);
  ledTerm_ = ledTerm;
  if (!entries.empty()) lastIndex_ = entries.back().index;
}

void LossDetector::onSend(const raftpb::Message& m) {
  if (!isAcknowledgement(m)) return;
  const csp::MutexLock lock(lock_);
  std::tie(acknowledgedTerm_, acknowledgedIndex_) = std::max(
      std::pair(acknowledgedTerm_, acknowledgedIndex_), std::pair(m.term, m.index));
}

std::optional<std::string> LossDetector::check(const raftpb::Message& m) {
  const csp::MutexLock lock(lock_);
  if (!evidence_ && m.type == MessageType::MsgHeartbeat) evidence_ = checkHeartbeat(m);
  if (!evidence_ && isAcknowledgement(m)) evidence_ = checkAcknowledgement(m);
  return evidence_;
}

// A heartbeat's commit index never exceeds what this member has acknowledged to the
// leader in the leader's term, and a member fsyncs entries and term before it does so.
std::optional<std::string> LossDetector::checkHeartbeat(const raftpb::Message& m) const {
  if (m.commit == 0) return std::nullopt;
  const auto claim = [&m] {
    return text("this member acknowledged entry ", m.commit, " to leader ",
                raft::hex(m.from), " in term ", m.term);
  };
  if (const raft::Index last = log_->lastIndex(); m.commit > last) {
    return text(claim(), ", but its log ends at entry ", last);
  }
  // An old copy can be long enough, if it ends with entries that were later replaced.
  const bool wasSentByThisProcess =
      std::pair(m.term, m.commit) <= std::pair(acknowledgedTerm_, acknowledgedIndex_);
  if (m.term <= termAtStart_ || wasSentByThisProcess) return std::nullopt;
  return text(claim(), ", but its log ends in term ", termAtStart_);
}

// A follower acknowledges either entries that the leader has sent or its own commit
// index, and a correctly elected leader has all committed entries.
std::optional<std::string> LossDetector::checkAcknowledgement(
    const raftpb::Message& m) const {
  if (ledTerm_ == 0 || m.term != ledTerm_ || m.index <= lastIndex_) return std::nullopt;
  return text("member ", raft::hex(m.from), " has committed entry ", m.index,
              ", but this member leads term ", m.term, " and its log ends at entry ",
              lastIndex_);
}

}  // namespace server
