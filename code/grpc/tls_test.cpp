// Tests of TLS clients: protocol selection and certificate checks.
#include "grpc/tls.hpp"

#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

#include "grpc/served_test.hpp"
#include "rafthttp/certificates_test.hpp"

namespace grpc {
namespace {

using namespace test;

struct Secret {
  Secret(const Served& served, std::string_view offers, const rafthttp::TlsInfo& own = {})
      : plain(served) {
    std::signal(SIGPIPE, SIG_IGN);
    if (own.isOn()) {
      SSL_use_certificate_chain_file(ssl.get(), own.certFile.c_str());
      SSL_use_PrivateKey_file(ssl.get(), own.keyFile.c_str(), SSL_FILETYPE_PEM);
    }
    SSL_set_alpn_protos(ssl.get(), reinterpret_cast<const unsigned char*>(offers.data()),
                        static_cast<unsigned>(offers.size()));
    SSL_set_fd(ssl.get(), plain.socket.get());
    SSL_connect(ssl.get());
  }
  std::string protocol() const {
    const unsigned char* name = nullptr;
    unsigned size = 0;
    SSL_get0_alpn_selected(ssl.get(), &name, &size);
    return {name, name + size};
  }
  std::string nameOfServer() const {
    std::array<char, 64> name{};
    X509_NAME_get_text_by_NID(X509_get_subject_name(SSL_get0_peer_certificate(ssl.get())),
                              NID_commonName, name.data(), name.size());
    return name.data();
  }
  bool isAnswered() const {
    const std::string call = ByHand::preface() + ByHand::headers(1, "/echo") +
                             ByHand::frame(ByHand::Data, 1, 1, framed("hush"));
    SSL_write(ssl.get(), call.data(), static_cast<int>(call.size()));
    std::string came;
    for (char c = 0; !came.ends_with("hush"); came += c) {
      if (SSL_read(ssl.get(), &c, 1) != 1) return false;
    }
    return true;
  }

  const ByHand plain;
  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> context{
      SSL_CTX_new(TLS_client_method()), &SSL_CTX_free};
  const std::unique_ptr<SSL, decltype(&SSL_free)> ssl{SSL_new(context.get()), &SSL_free};
};

TEST(Secrets, AlpnPrefersHttp1IfTheServerHasOnlyGrpcOverHttp2) {
  rafthttp::Authority authority("ca");
  rafthttp::TlsInfo files = authority.sign("server", "IP:127.0.0.1");
  files.trustedCaFile.clear();
  const Served served({}, files);
  const Secret ofGrpc(served, "\x08grpc-exp\x02h2");
  EXPECT_EQ(ofGrpc.protocol(), "h2");
  EXPECT_TRUE(ofGrpc.isAnswered());
  EXPECT_EQ(Secret(served, "\x02h2\x08http/1.1").protocol(), "http/1.1");
  EXPECT_EQ(served.client()->call("/echo", "plain").status.code, Code::Unavailable);
}

TEST(Secrets, OnlyClientCertificatesSignedByTheCaAreAccepted) {
  rafthttp::Authority authority("ca"), another("another");
  const Served served({}, authority.sign("server", "IP:127.0.0.1"));
  EXPECT_FALSE(Secret(served, "\x02h2").isAnswered());
  EXPECT_FALSE(Secret(served, "\x02h2", another.sign("client", "")).isAnswered());
  EXPECT_TRUE(Secret(served, "\x02h2", authority.sign("client", "")).isAnswered());
}

TEST(Secrets, RenewedCertificateIsUsedForTheNextConnection) {
  rafthttp::Authority authority("ca");
  const Served served({}, authority.issue("server", {.name = "old"}));
  EXPECT_EQ(Secret(served, "\x02h2").nameOfServer(), "old");
  authority.issue("server", {.name = "new"});
  EXPECT_EQ(Secret(served, "\x02h2").nameOfServer(), "new");
  std::filesystem::resize_file(authority.issue("server", {.name = "x"}).keyFile, 10);
  EXPECT_EQ(Secret(served, "\x02h2").nameOfServer(), "new") << "the last valid pair";
  EXPECT_EQ(TlsContext::open({.certFile = "nowhere"}).error(),
            std::errc::invalid_argument);
}

}  // namespace
}  // namespace grpc
