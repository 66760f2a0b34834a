// Precompiled, and read before every source: the large standard headers, and what the
// server takes from Linux, OpenSSL and libxcrypt, but WASI lacks.
#pragma once

#include <netinet/in.h>
#include <signal.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <charconv>
#include <chrono>
#include <deque>
#include <filesystem>
#include <fstream>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <regex>
#include <set>
#include <span>
#include <sstream>
#include <string>
#include <system_error>
#include <unordered_map>
#include <variant>
#include <vector>

// The scheduler gives each fiber its own copy of this section. A variable that needs a
// constructor at run time could not be copied, and does not compile.
#define thread_local \
  __attribute__((section("fiber_locals"), require_constant_initialization))

// The server tunes its process and its sockets with these calls, and continues if they
// fail.
#define UNSUPPORTED(name) \
  int name(auto...) {     \
    return -1;            \
  }
UNSUPPORTED(flock)
UNSUPPORTED(getrlimit)
UNSUPPORTED(setrlimit)
UNSUPPORTED(malloc_trim)
UNSUPPORTED(pthread_sigmask)
UNSUPPORTED(sigaddset)
UNSUPPORTED(sigemptyset)
UNSUPPORTED(socket)
UNSUPPORTED(sendto)
UNSUPPORTED(setsockopt)
#undef UNSUPPORTED
using rlim_t = std::size_t;
struct rlimit {
  rlim_t rlim_cur, rlim_max;
};
struct sockaddr_un {
  int sun_family;
  char sun_path[1];
};
enum { ACCESSPERMS = 0777, LOCK_EX, LOCK_NB, LOCK_SH, MSG_NOSIGNAL, POLLRDHUP };
enum { RLIMIT_STACK, SIG_BLOCK, SO_KEEPALIVE, SO_SNDBUF };

int sigwait(const sigset_t*, int* signal);  // see process.cpp

// See crypto.cpp.
enum { SHA_DIGEST_LENGTH = 20, CRYPT_GENSALT_OUTPUT_SIZE = 32 };
struct EVP_MD_CTX;
struct EVP_PKEY;
struct SSL_CTX;
struct X509;
int EVP_EncodeBlock(unsigned char* to, const unsigned char* from, int size);
int EVP_DecodeBlock(unsigned char* to, const unsigned char* from, int size);
unsigned char* SHA1(const unsigned char* text, std::size_t size, unsigned char* digest);
int RAND_bytes(unsigned char* to, int size);
char* crypt_gensalt_rn(const char*, unsigned long, const char*, int, char*, int);
#define CRYPTO_memcmp std::memcmp

// SHA-256 only ends a snapshot for a client, which ports.cpp does not serve.
#define UNREACHABLE(result, name) \
  result name(auto...) {          \
    std::abort();                 \
  }
UNREACHABLE(EVP_MD_CTX*, EVP_MD_CTX_new)
UNREACHABLE(void*, EVP_sha256)
UNREACHABLE(int, EVP_DigestInit)
UNREACHABLE(int, EVP_DigestUpdate)
UNREACHABLE(int, EVP_DigestFinal)
#undef UNREACHABLE
inline void EVP_MD_CTX_free(EVP_MD_CTX*) {}
