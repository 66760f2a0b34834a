// Tests compressed request messages, and the limits on what they inflate to.
#include "grpc/gzip.hpp"

#include <gtest/gtest.h>
#include <zlib.h>

#include <tuple>

#include "grpc/http_client_test.hpp"

namespace grpc {
namespace {

using namespace test;

std::string gzipped(std::string text) {
  z_stream zlib{};
  deflateInit2(&zlib, Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + 16, 8, Z_DEFAULT_STRATEGY);
  std::string out(deflateBound(&zlib, text.size()), '\0');
  zlib.next_in = reinterpret_cast<Bytef*>(text.data());
  zlib.avail_in = static_cast<uInt>(text.size());
  zlib.next_out = reinterpret_cast<Bytef*>(out.data());
  zlib.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(deflate(&zlib, Z_FINISH), Z_STREAM_END);
  out.resize(zlib.total_out);
  deflateEnd(&zlib);
  return out;
}

std::string flagged(std::string_view payload, char format = 1) {
  return format + framed(payload).substr(1);
}

raftnet::HttpHeaders encodedAs(const char* encoding) {
  return {{"content-type", "application/grpc"}, {"grpc-encoding", encoding}};
}

TEST(Gzip, InflatesUpToTheLimitAndNeverBuffersMore) {
  for (const std::size_t size : {0U, 1U, 16'384U, 100'000U}) {
    const std::string text(size, 'x');
    std::string message;
    EXPECT_EQ(inflateGzip(gzipped(text), size, message), std::nullopt);
    EXPECT_EQ(message, text);
    for (const std::size_t excess : {1U, 1'000'000U}) {
      message.clear();
      const auto error =
          inflateGzip(gzipped(std::string(size + excess, 'x')), size, message);
      EXPECT_EQ(error.value_or(Status()).code, Code::ResourceExhausted);
      EXPECT_LE(message.size(), size);
    }
  }
}

TEST(Gzip, AcceptsConcatenatedFilesButNoDamage) {
  const std::string file = gzipped("abc");
  std::string message;
  EXPECT_EQ(inflateGzip(file + file, 6, message), std::nullopt);
  EXPECT_EQ(message, "abcabc");
  std::vector<std::string> damaged = {file + "x", file, "plain text"};
  damaged[1][file.size() - 5] ^= 1;  // the checksum
  for (std::size_t i = 0; i < file.size(); ++i) damaged.push_back(file.substr(0, i));
  for (const std::string& bytes : damaged) {
    message.clear();
    EXPECT_EQ(inflateGzip(bytes, 6, message).value_or(Status()).code, Code::Internal);
  }
}

TEST(Gzip, AStreamMayMixCompressedAndPlainMessages) {
  const Served served;
  Http2Client client(served.server->port());
  client.start("POST /talk",
               flagged(gzipped("one")) + framed("two") + flagged(gzipped("three")),
               encodedAs("gzip"));
  const CallPtr call = *served.kept.recv();
  std::string messages = call->request().message;
  EXPECT_TRUE(eventually([&] {
    messages += call->receive().value_or("");
    return call->hasSaidAll();
  }));
  EXPECT_EQ(messages, "onetwothree");
}

TEST(Gzip, ErrorsHaveTheCodesOfEtcdAndKeepTheConnection) {
  const Served served({.message = 1000});
  Http2Client client(served.server->port());
  const std::string small = gzipped("small");
  const std::tuple<const char*, std::string, const char*> cases[] = {
      {"gzip", flagged(gzipped(std::string(1001, 'x'))), "8"},
      {"gzip", flagged("plain text"), "13"},
      {"gzip", flagged(small, 2), "13"},
      {"identity", flagged(small), "13"},
      {"snappy", framed("plain text"), "12"},
      {"gzip", flagged(small), "0"}};
  for (const auto& [encoding, body, code] : cases) {
    HttpReply& reply = client.fetch("POST /echo", body, encodedAs(encoding));
    EXPECT_EQ(reply.headers["grpc-status"], code) << reply.headers["grpc-message"];
    EXPECT_EQ(reply.body, code[0] == '0' ? framed("small") : "");
  }
  HttpReply& reply = client.fetch("POST /echo", flagged(small), {encodedAs("")[0]});
  EXPECT_EQ(reply.headers["grpc-status"], "13") << "the encoding was another stream's";
}

// INV-API-3
TEST(Gzip, TheInflatedSizeCountsAgainstTheMemoryForRequests) {
  const Served served({.all = 900'000});
  Http2Client client(served.server->port());
  const auto bodyOf = [](std::size_t size) {
    return flagged(gzipped(std::string(size, 'x')));
  };
  client.start("POST /kept", bodyOf(1'000'000), encodedAs("gzip"));
  const CallPtr large = *served.kept.recv();
  EXPECT_GT(served.totals->requestBytes, 1'000'000U);
  const auto errorFor = [&](std::size_t size) {
    return client.fetch("POST /echo", bodyOf(size), encodedAs("gzip"))
        .headers["grpc-message"];
  };
  EXPECT_EQ(errorFor(kMaxSmallRequestBytes + 1), "etcdserver: too many requests");
  EXPECT_EQ(errorFor(kMaxSmallRequestBytes), "");
}

}  // namespace
}  // namespace grpc
