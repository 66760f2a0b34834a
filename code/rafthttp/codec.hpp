// The wire formats of the two streams between peers.
//
// The message stream carries a length and then the message in protobuf. The MsgApp stream
// has a short form for a leader's most frequent message. The short form omits what both
// sides already know: the sender, the receiver, the term and the previous index.
//
//   00                                    a link heartbeat
//   01  count  (length entry)*  commit    entries that directly follow the last ones sent
//   02  length message                    any other MsgApp, in full
//
// Numbers are 8 bytes, big-endian. Both sides remember the term and the last index of the
// previous message, so every new connection starts with new codecs.
//
// etcd: msg_codec.go and msgappv2_codec.go in server/etcdserver/api/rafthttp.
// Tested by rafthttp/codec_test.cpp, and beside etcd's by
// `./book test --only etcd-peers`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "rafthttp/incoming.hpp"
#include "raftpb/message.hpp"

namespace rafthttp {

using raftpb::Message;

/// Returns the message that keeps an idle connection alive. Its sender and receiver are
/// 0, which distinguishes it from Raft's heartbeats.
Message linkHeartbeat();

/// Returns whether `m` is a link heartbeat.
bool isLinkHeartbeat(const Message& m);

/// The encoder or the decoder of one stream.
class Codec {
 public:
  virtual ~Codec() = default;

  /// Appends the encoding of `m` to `out`.
  virtual void encode(const Message& m, std::string& out) = 0;

  /// Returns the next message, or nothing if the message is incomplete or `in` has
  /// failed.
  virtual std::optional<Message> decode(Incoming& in) = 0;
};

/// The codec of the message stream, which carries any type of message.
class MessageCodec final : public Codec {
 public:
  void encode(const Message& m, std::string& out) override;
  std::optional<Message> decode(Incoming& in) override;
};

/// The codec of the stream that carries MsgApp from one member to another.
class MsgAppV2Codec final : public Codec {
 public:
  MsgAppV2Codec(raftpb::NodeId from, raftpb::NodeId to) : from_(from), to_(to) {}

  void encode(const Message& m, std::string& out) override;
  std::optional<Message> decode(Incoming& in) override;

 private:
  std::optional<Message> decodeEntries(Incoming& in);
  void follow(const Message& m);

  raftpb::NodeId from_;
  raftpb::NodeId to_;
  raftpb::Term term_ = 0;
  raftpb::Index index_ = 0;

  // The state of a partly received message.
  std::optional<std::uint8_t> type_;
  std::optional<std::uint64_t> missing_;  // entries that have yet to arrive
  raftpb::Entries entries_;
};

}  // namespace rafthttp
