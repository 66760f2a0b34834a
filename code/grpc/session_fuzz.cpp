// Fuzzes a session with arbitrary frames. The session must not crash, and no bytes may
// remain charged after it is destroyed.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/check.hpp"
#include "grpc/framing.hpp"
#include "grpc/session.hpp"

namespace {

using namespace std::string_literals;

// Builds a frame from four input bytes (type, flags, stream ID and length) and a payload.
// A HEADERS frame starts with the headers of a valid call.
std::string nextFrame(std::string_view& rest) {
  const char type = static_cast<char>(static_cast<unsigned char>(rest[0]) % 10);
  const std::string_view more = rest.substr(4, static_cast<unsigned char>(rest[3]) % 32);
  std::string body =
      type == 1 ? "\x83\x86\x84\x01\x01x\x0f\x10\x10"s + "application/grpc" : "";
  body += more;
  const std::string head = {0, 0, static_cast<char>(body.size()), type, rest[1], 0,
                            0, 0, static_cast<char>(rest[2] & 7)};
  rest.remove_prefix(4 + more.size());
  return head + body;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace grpc;
  std::string_view rest = viewOf(data, size);
  (void)timeoutOf(rest);
  const std::shared_ptr<Totals> totals(
      new Totals{.limits = {.message = 20, .unread = 10}});
  const auto mailbox = std::make_shared<Mailbox>();
  const Handle echo = [](CallPtr call) { call->answer(call->request().message); };
  {
    Session session(std::shared_ptr<Account>(new Account{totals, 1}), mailbox, echo);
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
