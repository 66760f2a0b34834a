// Fuzzes a session with arbitrary frames, for gRPC and for other HTTP requests. The
// session must not crash, and no bytes may remain charged after it is destroyed.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.hpp"
#include "grpc/framing.hpp"
#include "grpc/session.hpp"

namespace {

using namespace std::string_literals;

// Valid starts of a header block. The second one adds "grpc-encoding: gzip", and the last
// one ends in the name ":path", so that the input supplies the path.
std::string headersOf(unsigned variant) {
  const std::string post = "\x83\x86\x01\x01x";
  const std::string call = post + "\x84\x0f\x10\x10" + "application/grpc";
  if (variant == 0) return call;
  if (variant == 1) return call + "\0\x0dgrpc-encoding\x04gzip"s;
  return post + (variant == 2 ? "\x04\x05/long" : "\x04");
}

// A compressed message with a valid gzip header. The input supplies the deflate blocks.
std::string compressedMessage(std::string_view blocks) {
  const std::string file = "\x1f\x8b\x08\0\0\0\0\0\0\x03"s.append(blocks);
  return '\1' + grpc::framed(file).substr(1);
}

// Builds a frame from four input bytes (type, flags, stream ID and length) and a payload.
// The high bits of the third byte select how the payload of HEADERS or DATA starts.
std::string nextFrame(std::string_view& rest) {
  const char type = static_cast<char>(static_cast<unsigned char>(rest[0]) % 10);
  const unsigned variant = static_cast<unsigned char>(rest[2]) >> 6U;
  const std::string_view more = rest.substr(4, static_cast<unsigned char>(rest[3]) % 32);
  std::string body(more);
  if (type == 1) body = headersOf(variant) + body;
  if (type == 0 && variant == 1) body = compressedMessage(more);
  const std::string head = {0, 0, static_cast<char>(body.size()), type, rest[1], 0,
                            0, 0, static_cast<char>(rest[2] & 7)};
  rest.remove_prefix(4 + more.size());
  return head + body;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace grpc;
  constexpr std::size_t kMaxMessageBytes = 36;
  std::string_view rest = viewOf(data, size);
  (void)timeoutOf(rest);
  const std::shared_ptr<Totals> totals(new Totals{
      .limits = {.message = kMaxMessageBytes, .calls = 2, .unread = 10, .all = 2500},
      .kindOf = [](std::string_view path) {
        return path == "/long" ? CallKind::LongLived : CallKind::Short;
      }});
  const auto mailbox = std::make_shared<Mailbox>();
  const Handle echo = [](CallPtr call) {
    RAFT_CHECK(call->request().message.size() <= kMaxMessageBytes, "the limit holds");
    call->answer(call->request().message);
  };
  const raftnet::HttpServer::Handle echoHttp = [&](raftnet::HttpCall call) {
    const std::string& body = call.request().body;
    RAFT_CHECK(body.size() <= maxBodyBytes(totals->limits), "the limit holds");
    call.answer(call.rejection().value_or(raftnet::HttpResponse{.body = body}));
  };
  {
    Session session(std::shared_ptr<Account>(new Account{totals, 1}), mailbox, echo);
    session.serveHttp(echoHttp, false);
    bool goesOn = session.take("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"s);
    while (goesOn && rest.size() >= 4) {
      std::string out;
      goesOn = session.take(nextFrame(rest)) && session.give(out);
      for (Letter& letter : mailbox->take()) session.deliver(std::move(letter));
    }
  }
  RAFT_CHECK(totals->bytes == 0 && totals->calls == 0, "all that was charged is gone");
  return 0;
}
