// The error texts. Tested by etcdserverpb/codec_test.cpp.
#include "etcdserverpb/error.hpp"

#include <string>

#include "base/text.hpp"

namespace etcdserverpb {
namespace {

class EtcdserverCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "etcdserver"; }

  std::string message(int code) const override {
    return base::text("etcdserver: ", wordsFor(static_cast<Errc>(code)));
  }

 private:
  static const char* wordsFor(Errc code) {
    switch (code) {
      case Errc::TooManyOps:
        return "too many operations in txn request";
      case Errc::KeyNotFound:
        return "key not found";
      case Errc::LeaseNotFound:
        return "requested lease not found";
      case Errc::LeaseExists:
        return "lease already exists";
      case Errc::LeaseTtlTooLarge:
        return "too large lease TTL";
      case Errc::NoSpace:
        return "mvcc: database space exceeded";
      case Errc::Corrupt:
        return "corrupt cluster";
#if STAGE >= API
      case Errc::EmptyKey:
        return "key is not provided";
      case Errc::ValueProvided:
        return "value is provided";
      case Errc::LeaseProvided:
        return "lease is provided";
      case Errc::DuplicateKey:
        return "duplicate key given in txn request";
      case Errc::InvalidSortOption:
        return "invalid sort option";
      case Errc::RequestTooLarge:
        return "request is too large";
      case Errc::NoLeader:
        return "no leader";
#endif
#if STAGE >= JOIN_ETCD
      case Errc::InvalidUtf8:
        return "string field contains invalid UTF-8";
      case Errc::InvalidAlarmType:
        return "invalid alarm type; use NOSPACE or CORRUPT";
      case Errc::NameTooLong:
        return "a user or role name must have at most 32768 bytes";
#endif
    }
    return "unknown error";
  }
};

class FieldCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "field"; }

  std::string message(int number) const override {
    return base::text("field ", number, " is unknown");
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const EtcdserverCategory category;
  return {static_cast<int>(code), category};
}

Error unknownField(std::uint32_t number) {
  static const FieldCategory category;
  return {static_cast<int>(number), category};
}

}  // namespace etcdserverpb
