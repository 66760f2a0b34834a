// Records how many of a client's 50 calls a session has started while the client reads
// the responses one by one, with and without the limit on unread bytes.
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "base/endian.hpp"
#include "grpc/framing.hpp"
#include "grpc/session.hpp"
#include "recording.hpp"

namespace {

using figures::Json;
using namespace std::string_literals;

constexpr std::uint32_t kCalls = 50;
constexpr std::uint32_t kMiB = 1U << 20U;

enum class Frame : char { Data = 0, Headers = 1, Settings = 4, WindowUpdate = 8 };
constexpr char kEndStream = 1;
constexpr char kEndHeaders = 4;

std::string bigEndian(std::size_t number) {
  return base::bigEndian(number).substr(4);
}

std::string frame(Frame type, char flags, std::uint32_t stream, const std::string& body) {
  return bigEndian(body.size()).substr(1) + static_cast<char>(type) + flags +
         bigEndian(stream) + body;
}

std::string extendWindow(std::uint32_t stream, std::uint32_t bytes) {
  return frame(Frame::WindowUpdate, 0, stream, bigEndian(bytes));
}

// Returns the state after each number of responses that the client has read.
std::vector<Json> run(const grpc::Limits& limits) {
  const std::shared_ptr<grpc::Totals> totals(new grpc::Totals{.limits = limits});
  const std::shared_ptr<grpc::Account> account(new grpc::Account{totals, 1});
  const auto mailbox = std::make_shared<grpc::Mailbox>();
  const std::string response(kMiB, 'x');
  int started = 0;
  const grpc::Handle handle = [&](grpc::CallPtr call) {
    ++started;
    call->answer(response);
  };
  grpc::Session session(account, mailbox, handle);

  std::vector<Json> states;
  const auto send = [&](const std::string& frames) {
    bool isOpen = session.take(frames);
    for (bool isBusy = true; isBusy;) {
      std::string out;
      isOpen &= session.give(out);
      std::vector<grpc::Letter> responses = mailbox->take();
      isBusy = !out.empty() || !responses.empty();
      for (grpc::Letter& each : responses) session.deliver(std::move(each));
    }
    RAFT_CHECK(isOpen, "the client follows the protocol");
    states.push_back(
        Json::object({{"started", started}, {"unreadMiB", account->answers / kMiB}}));
  };

  // In HPACK: POST, http, the path "/", the authority "x" and gRPC's content type.
  const std::string headers = "\x83\x86\x84\x01\x01x\x0f\x10\x10"s + "application/grpc";
  std::string requests = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" +
                         frame(Frame::Settings, 0, 0, "") +
                         extendWindow(0, 2 * kCalls * kMiB);
  for (std::uint32_t id = 1; id < 2 * kCalls; id += 2) {
    requests += frame(Frame::Headers, kEndHeaders, id, headers) +
                frame(Frame::Data, kEndStream, id, grpc::framed(""));
  }
  send(requests);
  for (std::uint32_t id = 1; id < 2 * kCalls; id += 2) send(extendWindow(id, kMiB));
  return states;
}

}  // namespace

int main() {
  const std::array runs{run({.unread = SIZE_MAX}), run({})};
  figures::record({{"read", figures::fromTo(0, kCalls), 0}},
                  Json::object({{"calls", kCalls}}), [&](const figures::Position& at) {
                    const auto read = static_cast<std::size_t>(at[0]);
                    return Json::object(
                        {{"unlimited", runs[0].at(read)}, {"limited", runs[1].at(read)}});
                  });
}
