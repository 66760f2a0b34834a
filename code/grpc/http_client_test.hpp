// An HTTP/2 client for requests of any kind, with or without TLS.
#pragma once

#include <openssl/ssl.h>

#include <csignal>
#include <list>
#include <map>
#include <string>
#include <vector>

#include "grpc/served_test.hpp"

namespace grpc::test {

struct HttpReply {
  std::int32_t stream = 0;
  std::string unsent = {};                          // the rest of the request's body
  std::map<std::string, std::string> headers = {};  // includes the trailers
  std::string body = {};
  bool hasEnded = false;  // the server has ended the response without a reset

  std::string statusAndBody() { return headers[":status"] + " " + body; }
};

// Reads from its socket only in until() and fetch().
class Http2Client {
 public:
  // With `tls`, the client offers both HTTP versions, and its certificate if it has one.
  explicit Http2Client(int port, const rafthttp::TlsInfo* tls = nullptr)
      : plain_(base::text("http://127.0.0.1:", port)) {
    std::signal(SIGPIPE, SIG_IGN);
    if (tls != nullptr) startTls(*tls);
    nghttp2_session_callbacks* calls = nullptr;
    nghttp2_session_callbacks_new(&calls);
    nghttp2_session_callbacks_set_on_header_callback(calls, onHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(calls, onData);
    nghttp2_session_callbacks_set_on_frame_recv_callback(calls, onFrame);
    nghttp2_session* http2 = nullptr;
    nghttp2_session_client_new(&http2, calls, nullptr);
    nghttp2_session_callbacks_del(calls);
    http2_.reset(http2);
    nghttp2_submit_settings(http2, NGHTTP2_FLAG_NONE, nullptr, 0);
  }

  // `line` is a method and a path, such as "GET /health".
  HttpReply& start(std::string_view line, std::string body = "",
                   const raftnet::HttpHeaders& headers = {}) {
    const std::size_t space = line.find(' ');
    std::vector fields = {header(":method", line.substr(0, space)),
                          header(":path", line.substr(space + 1)),
                          header(":scheme", "http"), header(":authority", authority)};
    for (const auto& [name, value] : headers) fields.push_back(header(name, value));
    HttpReply& reply = replies_.emplace_back(HttpReply{.unsent = std::move(body)});
    const nghttp2_data_provider source{.source = {.ptr = &reply}, .read_callback = fill};
    reply.stream =
        nghttp2_submit_request(http2_.get(), nullptr, fields.data(), fields.size(),
                               reply.unsent.empty() ? nullptr : &source, &reply);
    flush();
    return reply;
  }

  HttpReply& fetch(std::string_view line, std::string body = "",
                   const raftnet::HttpHeaders& headers = {}) {
    HttpReply& reply = start(line, std::move(body), headers);
    EXPECT_TRUE(until([&] { return reply.hasEnded; })) << line;
    return reply;
  }

  void cancel(const HttpReply& reply) {
    nghttp2_submit_rst_stream(http2_.get(), 0, reply.stream, NGHTTP2_CANCEL);
    flush();
  }

  // Returns false if the connection closes or stays silent for 30 seconds first.
  template <class Condition>
  bool until(Condition isDone) {
    std::array<char, 16'384> part;
    while (!isDone()) {
      const ssize_t size = ssl_ ? SSL_read(ssl_.get(), part.data(), part.size())
                                : ::read(plain_.socket.get(), part.data(), part.size());
      if (size <= 0) return false;
      if (!take(http2_, {part.data(), static_cast<std::size_t>(size)})) return false;
      flush();
    }
    return true;
  }
  bool untilBodyHas(const HttpReply& reply, std::string_view text) {
    const auto has = [&] { return reply.body.find(text) != std::string::npos; };
    return until([&] { return has() || reply.hasEnded; }) && has();
  }

  // Returns the protocol that the server has selected in the TLS handshake.
  std::string protocol() const {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl_.get(), &name, &size);
    return {name, name + size};
  }

  std::string authority = "localhost";

 private:
  using Bytes = const std::uint8_t*;

  static HttpReply* replyOf(nghttp2_session* http2, std::int32_t stream) {
    return static_cast<HttpReply*>(nghttp2_session_get_stream_user_data(http2, stream));
  }
  static int onHeader(nghttp2_session* http2, const nghttp2_frame* frame, Bytes name,
                      std::size_t nameSize, Bytes value, std::size_t valueSize,
                      std::uint8_t, void*) {
    replyOf(http2, frame->hd.stream_id)
        ->headers.emplace(viewOf(name, nameSize), viewOf(value, valueSize));
    return 0;
  }
  static int onData(nghttp2_session* http2, std::uint8_t, std::int32_t stream, Bytes data,
                    std::size_t size, void*) {
    replyOf(http2, stream)->body += viewOf(data, size);
    return 0;
  }
  static int onFrame(nghttp2_session* http2, const nghttp2_frame* frame, void*) {
    HttpReply* reply = replyOf(http2, frame->hd.stream_id);
    if (reply && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) reply->hasEnded = true;
    return 0;
  }
  static ssize_t fill(nghttp2_session*, std::int32_t, std::uint8_t* buffer,
                      std::size_t room, std::uint32_t* flags, nghttp2_data_source* from,
                      void*) {
    std::string& unsent = static_cast<HttpReply*>(from->ptr)->unsent;
    const std::size_t size = unsent.copy(reinterpret_cast<char*>(buffer), room);
    if (unsent.erase(0, size).empty()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  void startTls(const rafthttp::TlsInfo& own) {
    SSL_CTX* context = SSL_CTX_new(TLS_client_method());
    ssl_.reset(SSL_new(context));
    SSL_CTX_free(context);
    if (own.isOn()) {
      SSL_use_certificate_chain_file(ssl_.get(), own.certFile.c_str());
      SSL_use_PrivateKey_file(ssl_.get(), own.keyFile.c_str(), SSL_FILETYPE_PEM);
    }
    constexpr unsigned char kOffers[] = "\x08http/1.1\x02h2";
    SSL_set_alpn_protos(ssl_.get(), kOffers, sizeof(kOffers) - 1);
    SSL_set_fd(ssl_.get(), plain_.socket.get());
    EXPECT_EQ(SSL_connect(ssl_.get()), 1);
  }
  void flush() {
    for (std::string out; give(http2_, out), !out.empty(); out.clear()) {
      if (ssl_) SSL_write(ssl_.get(), out.data(), static_cast<int>(out.size()));
      if (!ssl_) plain_.send(out);
    }
  }

  const ByHand plain_;
  std::unique_ptr<SSL, decltype(&SSL_free)> ssl_{nullptr, &SSL_free};
  std::list<HttpReply> replies_;
  Http2 http2_{nullptr, &nghttp2_session_del};
};

}  // namespace grpc::test
