// The callbacks of wslay. Tested by etcdserver/gateway/json_stream_test.cpp.
#include "etcdserver/gateway/websocket.hpp"

#include <openssl/sha.h>
#include <wslay/wslay.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdint>
#include <utility>

#include "base/check.hpp"
#include "etcdserver/encoding/json.hpp"
#include "etcdserver/gateway/chunks.hpp"

namespace etcdserver {
namespace {

// `word` must be in lower case.
bool mentions(std::string_view header, std::string_view word) {
  const auto lower = [](unsigned char c) { return static_cast<char>(std::tolower(c)); };
  return !std::ranges::search(header, word, {}, lower).empty();
}

}  // namespace

bool asksForWebSocket(const raftnet::HttpCall& call) {
  return call.http2Stream() == nullptr && call.request().method == "GET" &&
         mentions(call.header("Upgrade"), "websocket") &&
         mentions(call.header("Connection"), "upgrade");
}

std::optional<std::string> webSocketHandshake(const raftnet::HttpCall& call) {
  const std::string key(call.header("Sec-WebSocket-Key"));
  if (key.empty() || call.header("Sec-WebSocket-Version") != "13") return std::nullopt;
  const std::string challenge = key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
  std::array<char, SHA_DIGEST_LENGTH> digest{};
  SHA1(reinterpret_cast<const unsigned char*>(challenge.data()), challenge.size(),
       reinterpret_cast<unsigned char*>(digest.data()));
  // Browsers cannot set headers, so etcd's clients send their token as a subprotocol.
  const bool hasToken = call.header("Sec-WebSocket-Protocol").starts_with("Bearer");
  return base::text(
      "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n"
      "Connection: Upgrade\r\nSec-WebSocket-Accept: ",
      toBase64({digest.data(), digest.size()}),
      hasToken ? "\r\nSec-WebSocket-Protocol: Bearer" : "", "\r\n\r\n");
}

struct WebSocket::Callbacks {
  static WebSocket& of(void* self) { return *static_cast<WebSocket*>(self); }

  static ssize_t receive(wslay_event_context* library, std::uint8_t* buffer,
                         std::size_t size, int, void* self) {
    std::string_view& input = of(self).input_;
    if (input.empty()) {
      wslay_event_set_error(library, WSLAY_ERR_WOULDBLOCK);
      return -1;
    }
    const std::size_t copied = input.copy(reinterpret_cast<char*>(buffer), size);
    input.remove_prefix(copied);
    return static_cast<ssize_t>(copied);
  }
  static ssize_t send(wslay_event_context*, const std::uint8_t* data, std::size_t size,
                      int, void* self) {
    of(self).socket_.out.append(reinterpret_cast<const char*>(data), size);
    return static_cast<ssize_t>(size);
  }
  static void onMessage(wslay_event_context*, const wslay_event_on_msg_recv_arg* message,
                        void* self) {
    if (wslay_is_ctrl_frame(message->opcode) || message->msg_length == 0) return;
    std::string& messages = of(self).messages_;
    messages.append(reinterpret_cast<const char*>(message->msg), message->msg_length);
    messages += '\n';
  }
};

WebSocket::WebSocket(int socket, std::string handshake)
    : socket_(socket), library_(nullptr, &wslay_event_context_free) {
  wslay_event_callbacks callbacks{};
  callbacks.recv_callback = Callbacks::receive;
  callbacks.send_callback = Callbacks::send;
  callbacks.on_msg_recv_callback = Callbacks::onMessage;
  wslay_event_context* library = nullptr;
  const int error = wslay_event_context_server_init(&library, &callbacks, this);
  RAFT_CHECK(error == 0, "wslay can allocate its context");
  library_.reset(library);
  wslay_event_config_set_max_recv_msg_length(library, kMaxWebSocketMessageBytes);
  socket_.out = std::move(handshake);
  flush();
}

std::string WebSocket::read() {
  if (!flush() || wslay_event_want_read(library_.get()) == 0) return {};
  const std::optional<std::string_view> bytes = socket_.read();
  input_ = bytes.value_or("");
  if (!bytes || wslay_event_recv(library_.get()) != 0) hasFailed_ = true;
  input_ = {};
  flush();
  return std::exchange(messages_, {});
}

// After a close frame, wslay rejects the message, which the client no longer wants.
void WebSocket::write(std::string_view text) {
  const wslay_event_msg message{.opcode = WSLAY_TEXT_FRAME,
                                .msg = reinterpret_cast<const std::uint8_t*>(text.data()),
                                .msg_length = text.size()};
  wslay_event_queue_msg(library_.get(), &message);
  flush();
}

bool WebSocket::flush() {
  if (wslay_event_send(library_.get()) != 0 || !socket_.flush()) hasFailed_ = true;
  return socket_.out.empty();
}

void WebSocket::close() {
  wslay_event_queue_close(library_.get(), WSLAY_CODE_NORMAL_CLOSURE, nullptr, 0);
  flush();
  finishWriting(socket_);
}

bool WebSocket::isOver() const {
  return hasFailed_ || wslay_event_want_read(library_.get()) == 0 || hasHungUp(socket_);
}

}  // namespace etcdserver
