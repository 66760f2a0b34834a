// The story of the chapter "Entries and messages". The expectations are the claims of its
// text.
#include <gtest/gtest.h>

#include "raftpb/codec.hpp"
#include "raftpb/size.hpp"
#include "story.hpp"

namespace story {
namespace {

using base::Errc;
using raftpb::Dialect;
using raftpb::Message;
using enum raftpb::MessageType;

std::string hex(std::string_view bytes) {
  std::string out;
  for (const unsigned char byte : bytes) {
    out += text(out.empty() ? "" : " ", byte < 0x10 ? "0" : "");
    base::appendNumber(out, unsigned{byte}, 16);
  }
  return out;
}

Row bytesRow(std::string_view bytes) {
  Row row{.isEvent = true};
  for (const char& byte : bytes) row.cells.push_back({.text = hex({&byte, 1})});
  return row;
}

std::string verdict(const Message& m) {
  return text(m.reject ? "rejects " : "accepts ", m.index);
}

std::string summary(const Message& m) {
  std::string words = text("type ", name(m.type), ", term ", m.term);
  if (m.type == MsgAppResp) words += ", " + verdict(m);
  for (const auto& e : m.entries) {
    words += text(", ", entryId(e.index, e.term), " ", e.data.view());
  }
  return words;
}

// Returns a message whose field `responses` holds a message, and so on.
std::string nested(int levels, const std::string& innermost = "") {
  std::string bytes = innermost;
  for (int level = 1; level < levels; ++level) {
    raftpb::Writer out(1 + raftpb::varintSize(bytes.size()) + bytes.size());
    out.tag(14, raftpb::WireType::Bytes);
    out.bytes(bytes);
    bytes = out.take();
  }
  return bytes;
}

std::vector<std::uint64_t> encodeOnNewNode(const Message& m) {
  return {m.term, m.index, m.vote, m.reject, m.rejectHint};
}

Message decodeOnOldNode(const std::vector<std::uint64_t>& n) {
  return {.term = n[0], .index = n[1], .reject = n[2] != 0, .rejectHint = n[3]};
}

struct Example : testing::Test {
  const Message append{.type = MsgApp,
                       .to = 2,
                       .from = 1,
                       .term = 5,
                       .logTerm = 5,
                       .index = 301,
                       .entries = {{.term = 5, .index = 302, .data = "color=blue"}},
                       .commit = 301};
  const Message response{.type = MsgAppResp, .to = 1, .from = 2, .term = 5, .index = 302};
  const Message rejection{.type = MsgAppResp,
                          .to = 1,
                          .from = 2,
                          .term = 5,
                          .index = 301,
                          .reject = true,
                          .rejectHint = 299};
  const Message heartbeat{
      .type = MsgHeartbeat, .to = 2, .from = 3, .term = 6, .commit = 302};
  const Message echo{
      .type = MsgHeartbeatResp, .to = 3, .from = 2, .term = 6, .context = "read 7"};
  Message read;  // the last message that was decoded

  base::Error deliver(int node, const std::string& bytes) {
    say("node ", node, " gets ",
        bytes.size() <= 16 ? hex(bytes) : text(bytes.size(), " bytes"));
    const base::Error error = unmarshal(bytes, read);
    say("  ", error ? "error: " + error.message() : summary(read));
    return error;
  }
};

TEST_F(Example, InOrder) {  // shows harm
  const auto numbers = encodeOnNewNode(rejection);
  read = decodeOnOldNode(numbers);
  say("node 2 sends: ", verdict(rejection), ", hint ", rejection.rejectHint);
  say("node 1 reads: ", verdict(read), ", hint ", read.rejectHint);
  EXPECT_FALSE(read.reject) << "The old node must mistake the vote for reject.";

  const auto row = [&](const std::string& label, const std::vector<std::string>& names) {
    Row result{.label = label};
    for (std::size_t i = 0; i < names.size(); ++i) {
      result.cells.push_back({.text = text(numbers.at(i))});
      result.above.push_back({.at = i + 1, .text = names[i]});
    }
    return result;
  };
  Row misread = row("node 1 reads", {"term", "index", "reject", "hint"});
  misread.cells[2].look = misread.cells[3].look = "bad";
  Story(1, 5, "position")
      .draw("shifted",
            {row("node 2 sends", {"term", "index", "vote", "reject", "hint"}), misread});
}

TEST_F(Example, Tagged) {
  deliver(1, marshal(rejection));
  EXPECT_EQ(read, rejection) << "A rejection must arrive as a rejection.";
}

TEST_F(Example, NewField) {
  const std::string bytes = marshal(heartbeat) + "\x78\x2a";
  EXPECT_FALSE(deliver(2, bytes)) << "An unknown field must be skipped with its value.";
  EXPECT_EQ(read, heartbeat) << "The known fields must arrive unchanged.";
}

TEST_F(Example, NewType) {
  const Message future{.type = raftpb::MessageType{24}, .to = 2, .from = 3, .term = 6};
  deliver(2, marshal(future));
  EXPECT_EQ(read.type, future.type) << "An unknown type must keep its number.";
  EXPECT_EQ(read.term, future.term) << "The fields after the type must still be read.";
}

TEST_F(Example, HugeIndex) {
  const std::string index = "\xae\x82\x80\x80\x80\x80\x80\x80\x80\x02";  // 2^64 + 302
  const std::string bytes = marshal(response).substr(0, 9) + index;
  say("the index is ", hex(index));
  EXPECT_EQ(deliver(1, bytes), Errc::IntegerOverflow)
      << "A 65-bit number must be an error.";
}

TEST_F(Example, Nested) {
  for (const int levels : {5, 1000}) {
    const std::string bytes = nested(levels);
    const base::Error error = unmarshal(bytes, read);
    int depth = 1;
    for (const Message* m = &read; !m->responses.empty(); m = m->responses.data())
      ++depth;
    say(bytes.size(), " bytes: ",
        error ? "error: " + error.message() : text("recursed ", depth, " levels deep"));
    EXPECT_EQ(error == Errc::NestedTooDeep, levels > raftpb::kMaxDepth)
        << "The sender must not control the depth of the recursion.";
    if (levels <= raftpb::kMaxDepth) {
      EXPECT_EQ(depth, levels) << "A message within the limit must be read completely.";
    }
  }
}

TEST_F(Example, Whole) {
  deliver(2, marshal(append, Dialect::EveryField));  // from an older version
  deliver(1, marshal(response));                     // without its zeros
  deliver(2, marshal(heartbeat) + "\x78\x2a");       // from a newer version
  deliver(3, marshal(echo).substr(0, 14));           // two bytes are lost
  EXPECT_EQ(read, heartbeat) << "Only the truncated message may fail.";
}

TEST_F(Example, Batches) {
  const raftpb::Entries log = {append.entries[0],
                               {.term = 5, .index = 303, .data = "color=pink"},
                               {.term = 5, .index = 304, .data = std::string(93, 'x')},
                               {.term = 5, .index = 305, .data = "color=gray"}};
  std::vector<std::size_t> sizes;
  for (std::span rest(log); !rest.empty();) {
    const auto batch = raftpb::limitSize(rest, 40);
    ASSERT_FALSE(batch.empty()) << "Every message must carry at least one entry.";
    std::string line = "MsgApp:";
    for (const auto& e : batch) {
      line += text(" ", entryId(e.index, e.term), " (", entryEncodingSize(e), " bytes)");
    }
    say(line);
    sizes.push_back(batch.size());
    rest = rest.subspan(batch.size());
  }
  EXPECT_EQ(sizes, (std::vector<std::size_t>{2, 1, 1}))
      << "A message must carry as many entries as fit into its limit.";
}

// What "Repair it" requires besides the runs.
using Repair = Example;

std::string inWords(base::Error error) {
  return error ? error.message() : "no error";
}

TEST_F(Repair, SkipsAnUnknownFieldOfAnyWireType) {
  for (const std::string field :
       {"\x78\xac\x02", "\x7a\x03xyz", "\x7dwxyz", "\x79stuvwxyz"}) {
    EXPECT_FALSE(unmarshal(field + marshal(append) + field, read))
        << "The unknown field " << hex(field) << " must be skipped with its whole value.";
    EXPECT_EQ(read, append) << "The fields after an unknown field must still be read.";
  }
  EXPECT_TRUE(unmarshal("\x7a\x03xy", read))
      << "An unknown field that is cut short must still be an error.";
}

TEST_F(Repair, StopsExactlyAtTheDepthLimit) {
  const std::string term = "\x20\x05";
  EXPECT_FALSE(unmarshal(nested(raftpb::kMaxDepth, term), read))
      << "Eight levels are within the limit, so they must be accepted.";
  EXPECT_EQ(inWords(unmarshal(nested(raftpb::kMaxDepth + 1, term), read)),
            inWords(Errc::NestedTooDeep))
      << "Nine levels must be rejected as nested too deeply.";
  EXPECT_EQ(inWords(unmarshal(nested(raftpb::kMaxDepth + 1), read)),
            inWords(Errc::NestedTooDeep))
      << "Nine levels must be rejected even if the innermost struct is empty.";
  EXPECT_EQ(inWords(unmarshal(nested(20, term.substr(0, 1)), read)),
            inWords(Errc::NestedTooDeep))
      << "The decoder must stop at the limit, before it reads the deeper levels.";
}

TEST_F(Repair, KeepsEveryNumber) {
  for (const int type : {3, 23, 24, 256}) {
    Message m = append;
    m.type = static_cast<raftpb::MessageType>(type);
    m.entries[0].type = static_cast<raftpb::EntryType>(type);
    m.reject = true;
    m.commit = Index{1} << 40;
    EXPECT_FALSE(unmarshal(marshal(m), read)) << "An unknown type must not be an error.";
    EXPECT_EQ(static_cast<int>(read.type), type) << "A message must keep its type.";
    EXPECT_EQ(read, m) << "Every other number must arrive unchanged, in its own member.";
  }
}

TEST_F(Repair, ReadsEveryNumberThatFits) {
  const std::pair<std::string, std::uint64_t> cases[] = {
      {"\x7f", 127},
      {"\xae\x02", 302},
      {std::string(8, '\xff') + "\x7f", UINT64_MAX / 2},
      {std::string(9, '\xff') + '\0', UINT64_MAX / 2},
      {std::string(9, '\xff') + "\x01", UINT64_MAX}};
  for (const auto& [bytes, number] : cases) {
    const std::string input = bytes + "\x05";
    raftpb::Reader in(input);
    EXPECT_EQ(in.varint(), number) << "The varint " << hex(bytes) << " must be accepted.";
    EXPECT_EQ(in.varint(), 5) << "The next read must start right after the varint.";
  }
}

TEST_F(Repair, RejectsANumberThatIsTooLongOrCutShort) {
  const auto errorOf = [](const std::string& end) {
    const std::string input = std::string(9, '\x80') + end;
    raftpb::Reader in(input);
    in.varint();
    return in.error();
  };
  for (const std::string end : {"\x02", "\x03", "\x40", "\x80\x01", "\x81\x01"}) {
    EXPECT_EQ(inWords(errorOf(end)), inWords(Errc::IntegerOverflow))
        << "A varint whose tenth byte is " << hex(end.substr(0, 1)) << " must overflow.";
  }
  EXPECT_EQ(inWords(errorOf("")), inWords(Errc::UnexpectedEof))
      << "Input that ends inside a varint must be reported as cut short.";
}

using Pictures = Example;

TEST_F(Pictures, TwoDialects) {
  const std::string brief = marshal(response);
  const std::string full = marshal(response, Dialect::EveryField);
  EXPECT_EQ(brief.size(), 11);
  EXPECT_EQ(full.size(), 21);
  Story(1, 11, "").draw(
      "same-message",
      {bytesRow(full.substr(0, 10)).under("As etcd 3.6 writes it"),
       bytesRow(full.substr(10)), bytesRow(brief).under("As etcd 3.7 writes it")});
}

}  // namespace
}  // namespace story
