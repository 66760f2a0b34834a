// Four wrong codecs: your tests go here.
#include <gtest/gtest.h>

#include <string>

#include "rafthttp/codec.hpp"

namespace {

using raftpb::Message;

// A stream from member 1 to member 2, with a codec at each end.
struct Stream {
  Message sent(const Message& m) {
    std::string bytes;
    writer.encode(m, bytes);
    in.add(bytes);
    return reader.decode(in).value_or(Message());
  }

  rafthttp::MsgAppV2Codec writer{1, 2};
  rafthttp::MsgAppV2Codec reader{1, 2};
  rafthttp::Incoming in;
};

// Returns a MsgApp whose entries follow the entry with `index` and `logTerm`.
Message append(raftpb::Term term, raftpb::Index index, raftpb::Term logTerm,
               raftpb::Entries entries, raftpb::Index commit = 0) {
  return {.type = raftpb::MessageType::MsgApp,
          .to = 2,
          .from = 1,
          .term = term,
          .logTerm = logTerm,
          .index = index,
          .entries = std::move(entries),
          .commit = commit};
}
