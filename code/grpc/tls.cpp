// Runs OpenSSL on two memory buffers instead of a socket. Tested by grpc/tls_test.cpp.
#include "grpc/tls.hpp"

#include <openssl/err.h>

#include <array>

#include "rafthttp/handshake_report.hpp"
#include "rafthttp/tls.hpp"

namespace grpc {
namespace {

// Two lists of protocols in ALPN's encoding, with the preferred protocol first.
constexpr char kHttp1First[] = "\x08http/1.1\x02h2";
constexpr char kHttp2First[] = "\x02h2\x08http/1.1";

template <const char* kList>
int chooseProtocol(SSL*, const unsigned char** chosen, unsigned char* size,
                   const unsigned char* offered, unsigned offeredSize, void*) {
  static constexpr std::string_view kOurs = kList;
  const int found =
      SSL_select_next_proto(const_cast<unsigned char**>(chosen), size,
                            reinterpret_cast<const unsigned char*>(kOurs.data()),
                            kOurs.size(), offered, offeredSize);
  return found == OPENSSL_NPN_NEGOTIATED ? SSL_TLSEXT_ERR_OK : SSL_TLSEXT_ERR_NOACK;
}

}  // namespace

TlsContext::TlsContext() : context_(SSL_CTX_new(TLS_server_method()), &SSL_CTX_free) {}

base::Result<std::unique_ptr<TlsContext>> TlsContext::open(
    const rafthttp::TlsInfo& files) {
  std::unique_ptr<TlsContext> tls(new TlsContext);
  SSL_CTX& context = *tls->context_;
  if (!rafthttp::setUpServer(context, files)) {
    return make_error_code(std::errc::invalid_argument);
  }
  SSL_CTX_set_alpn_select_cb(&context, chooseProtocol<kHttp1First>, nullptr);
  return tls;
}

void TlsContext::preferHttp2() {
  SSL_CTX_set_alpn_select_cb(context_.get(), chooseProtocol<kHttp2First>, nullptr);
}

Tls::Tls(const TlsContext& context, int socket)
    : ssl_(SSL_new(context.context_.get()), &SSL_free) {
  rafthttp::reportOf(*ssl_, socket);
  SSL_set_bio(ssl_.get(), BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
  SSL_set_accept_state(ssl_.get());
}

std::optional<std::string> Tls::decrypt(std::string_view secret, std::string& out) {
  ERR_clear_error();  // other connections share this thread's error queue
  BIO_write(SSL_get_rbio(ssl_.get()), secret.data(), static_cast<int>(secret.size()));
  std::string plain;
  std::array<char, 1U << 14U> record;
  int size = 0;
  while ((size = SSL_read(ssl_.get(), record.data(), record.size())) > 0) {
    plain.append(record.data(), static_cast<std::size_t>(size));
  }
  const bool goesOn = SSL_get_error(ssl_.get(), size) == SSL_ERROR_WANT_READ;
  drain(out);
  if (!goesOn && plain.empty()) return std::nullopt;
  return plain;
}

void Tls::encrypt(std::string_view plain, std::string& out) {
  if (!plain.empty()) SSL_write(ssl_.get(), plain.data(), static_cast<int>(plain.size()));
  drain(out);
}

void Tls::close(std::string& out) {
  SSL_shutdown(ssl_.get());
  drain(out);
}

#if STAGE >= AUTH
// If there are several common names, the last one counts, as in Go.
std::string Tls::commonName() const {
  const X509* certificate = SSL_get0_peer_certificate(ssl_.get());
  if (certificate == nullptr) return {};
  const X509_NAME* subject = X509_get_subject_name(certificate);
  for (int i = X509_NAME_entry_count(subject) - 1; i >= 0; --i) {
    const X509_NAME_ENTRY* entry = X509_NAME_get_entry(subject, i);
    if (OBJ_obj2nid(X509_NAME_ENTRY_get_object(entry)) != NID_commonName) continue;
    unsigned char* text = nullptr;
    const int size = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(entry));
    std::string name = size < 0 ? std::string() : std::string(text, text + size);
    OPENSSL_free(text);
    return name;
  }
  return {};
}

#endif
void Tls::drain(std::string& out) {
  BIO* const secret = SSL_get_wbio(ssl_.get());
  const std::size_t size = BIO_ctrl_pending(secret);
  out.resize(out.size() + size);
  BIO_read(secret, out.data() + out.size() - size, static_cast<int>(size));
}

}  // namespace grpc
