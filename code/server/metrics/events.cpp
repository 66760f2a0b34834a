// Records a member's recent events, and encodes them as JSON. Tested by
// server/metrics/events_test.cpp.
#include "server/metrics/events.hpp"

#include <chrono>
#include <utility>

#include "base/text.hpp"
#include "raft/describe.hpp"
#include "raft/logger.hpp"

namespace server {

using raftpb::Message;
using raftpb::MessageType;

namespace {

constexpr std::size_t kKept = 400;

// "MsgApp 7" means that the message's last entry has index 7.
std::string words(const Message& m) {
  const bool hasPlace =
      m.type == MessageType::MsgApp || m.type == MessageType::MsgAppResp;
  return hasPlace ? base::text(raftpb::name(m.type), " ", m.index) : raftpb::name(m.type);
}

}  // namespace

Message Events::head(const Message& m) {
  return {.type = m.type,
          .to = m.to,
          .from = m.from,
          .term = m.term,
          .index = m.type == MessageType::MsgApp ? m.index + m.entries.size() : m.index};
}

void Events::add(Event event) {
  const MessageType type = event.message.type;
  if (type == MessageType::MsgHeartbeat || type == MessageType::MsgHeartbeatResp) return;
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  event.at = std::chrono::duration_cast<std::chrono::microseconds>(now).count();
  const csp::MutexLock lock(lock_);
  event.number = ++last_;
  events_.push_back(std::move(event));
  if (events_.size() > kKept) events_.pop_front();
}

std::string Events::since(std::uint64_t number) const {
  const csp::MutexLock lock(lock_);
  std::string out;
  for (const auto& [kind, m, state, own, at] : events_) {
    if (own <= number) continue;
    out += base::text(out.empty() ? "" : ",", R"({"number":)", own, R"(,"at":)", at,
                      R"(,"kind":")", kind, R"(","term":)", m.term, R"(,"from":")",
                      raft::hex(m.from), R"(","to":")", raft::hex(m.to), R"(","text":")",
                      words(m), R"(","state":")", raft::name(state), "\"}");
  }
  return "[" + out + "]";
}

}  // namespace server
