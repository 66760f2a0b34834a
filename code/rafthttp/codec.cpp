// Encodes and decodes both stream formats. Tested by rafthttp/codec_test.cpp.
#include "rafthttp/codec.hpp"

#include <utility>

#include "base/check.hpp"
#include "raftpb/codec.hpp"

namespace rafthttp {

using raftpb::MessageType;

namespace {

constexpr std::uint8_t kTypeLinkHeartbeat = 0;
constexpr std::uint8_t kTypeAppEntries = 1;
constexpr std::uint8_t kTypeApp = 2;

// Decodes the next frame as a message or an entry.
template <class T>
std::optional<T> decodeFrame(Incoming& in) {
  const auto frame = in.frame();
  if (!frame) return std::nullopt;
  T whole;
  if (const Error error = raftpb::unmarshal(*frame, whole)) {
    in.fail(error);
    return std::nullopt;
  }
  return whole;
}

}  // namespace

Message linkHeartbeat() {
  return {.type = MessageType::MsgHeartbeat};
}

bool isLinkHeartbeat(const Message& m) {
  return m.type == MessageType::MsgHeartbeat && m.from == 0 && m.to == 0;
}

void MessageCodec::encode(const Message& m, std::string& out) {
  putFrame(out, raftpb::marshal(m));
}

std::optional<Message> MessageCodec::decode(Incoming& in) {
  in.begin();
  return decodeFrame<Message>(in);
}

void MsgAppV2Codec::encode(const Message& m, std::string& out) {
  RAFT_CHECK(m.type == MessageType::MsgApp || isLinkHeartbeat(m),
             "the peer decodes the short form of this stream as a MsgApp");
  if (isLinkHeartbeat(m)) {
    out += static_cast<char>(kTypeLinkHeartbeat);
  } else if (m.index == index_ && m.logTerm == term_ && m.term == term_) {
    out += static_cast<char>(kTypeAppEntries);
    putNumber(out, m.entries.size());
    for (const raftpb::Entry& entry : m.entries) putFrame(out, raftpb::marshal(entry));
    putNumber(out, m.commit);
    follow(m);
  } else {
    out += static_cast<char>(kTypeApp);
    putFrame(out, raftpb::marshal(m));
    follow(m);
  }
}

std::optional<Message> MsgAppV2Codec::decode(Incoming& in) {
  if (!type_) {
    RAFT_CHECK(!missing_ && entries_.empty(), "the previous message was returned whole");
    in.begin();
    type_ = in.byte();
    if (!type_) return std::nullopt;
  }
  std::optional<Message> m;
  if (*type_ == kTypeLinkHeartbeat) {
    m = linkHeartbeat();
  } else if (*type_ == kTypeAppEntries) {
    m = decodeEntries(in);
  } else if (*type_ == kTypeApp) {
    m = decodeFrame<Message>(in);
  } else {
    in.fail(Errc::UnknownFrame);
  }
  if (!m) return std::nullopt;
  if (*type_ != kTypeLinkHeartbeat) follow(*m);
  type_.reset();
  return m;
}

// The entry count is untrusted input, so it only ends the loop and reserves no memory.
std::optional<Message> MsgAppV2Codec::decodeEntries(Incoming& in) {
  if (!missing_) missing_ = in.number();
  if (!missing_) return std::nullopt;
  for (; *missing_ > 0; --*missing_) {
    auto entry = decodeFrame<raftpb::Entry>(in);
    if (!entry) return std::nullopt;
    entries_.push_back(std::move(*entry));
  }
  const auto commit = in.number();
  if (!commit) return std::nullopt;
  missing_.reset();
  return Message{.type = MessageType::MsgApp,
                 .to = to_,
                 .from = from_,
                 .term = term_,
                 .logTerm = term_,
                 .index = index_,
                 .entries = std::exchange(entries_, {}),
                 .commit = *commit};
}

void MsgAppV2Codec::follow(const Message& m) {
  term_ = m.term;
  index_ = m.entries.empty() ? m.index : m.entries.back().index;
}

}  // namespace rafthttp
