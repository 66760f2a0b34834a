// Turns the values of a probe into JSON.
#include "probe.hpp"

#include "machine.hpp"

namespace page {
namespace {

// FNV-1a. An entry's data contains its request ID, so the hash identifies a request
// before it has an index, and on every member.
std::uint64_t hashOf(std::string_view bytes) {
  std::uint64_t hash = 0xcbf2'9ce4'8422'2325;
  for (const unsigned char byte : bytes) hash = (hash ^ byte) * 0x100'0000'01b3;
  return std::rotl(hash, 32) ^ hash;  // a double drops the low bits
}

nlohmann::json jsonOf(std::span<const raftpb::Entry> entries) {
  auto all = nlohmann::json::array();
  for (const raftpb::Entry& entry : entries) {
    all.push_back({{"id", hashOf(entry.data.view())},
                   {"index", entry.index},
                   {"term", entry.term},
                   {"isChange", entry.type != raftpb::EntryType::EntryNormal}});
  }
  return all;
}

}  // namespace

Step::Step(const char* name) {
  static int threads = 0;
  static thread_local int thread = 0;
  if (thread == 0) thread = ++threads;
  values_ = {{"is", "step"},
             {"name", name},
             {"member", self().machine.name},
             {"thread", thread}};
}

Step::~Step() {
  tellQuietly(values_);
}

Step& Step::add(const char* key, std::uint64_t number) {
  values_[key] = number;
  return *this;
}

Step& Step::add(const char* key, const std::vector<std::uint64_t>& numbers) {
  values_[key] = numbers;
  return *this;
}

Step& Step::add(const char* key, const std::string& text) {
  values_[key] = text;
  return *this;
}

Step& Step::add(const char* key, std::error_code error) {
  return add(key, error ? error.message() : "");
}

Step& Step::add(const char* key, const grpc::Call& call) {
  return add(key, idOf(call));
}

Step& Step::add(const char* key, std::span<const raftpb::Entry> entries) {
  values_[key] = jsonOf(entries);
  return *this;
}

Step& Step::add(const char* key, const raftpb::Message& m) {
  const bool isRead = m.type == raftpb::MessageType::MsgReadIndex ||
                      m.type == raftpb::MessageType::MsgReadIndexResp;
  const auto& context = isRead && !m.entries.empty() ? m.entries[0].data : m.context;
  values_[key] = {{"type", raftpb::name(m.type)},
                  {"from", m.from},
                  {"to", m.to},
                  {"term", m.term},
                  {"index", m.index},
                  {"isRejection", m.reject},
                  {"context", std::string(context.view())},
                  {"entries", jsonOf(m.entries)}};
  return *this;
}

int idOf(const grpc::Call& call) {
  const auto found = callIds.find(&call);
  return found == callIds.end() ? 0 : found->second;
}

bool isOfInterest(const raftpb::Message& m) {
  using enum raftpb::MessageType;
  return (m.type != MsgHeartbeat && m.type != MsgHeartbeatResp) || !m.context.empty();
}

}  // namespace page
