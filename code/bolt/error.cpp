// The messages of the database file's error codes. Tested by bolt/bolt_test.cpp.
#include "bolt/error.hpp"

#include <string>

namespace bolt {
namespace {

class BoltCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "bolt"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::Invalid:
        return "invalid database";
      case Errc::Damaged:
        return "the database is damaged or truncated";
      case Errc::Unknown:
        return "the database has an unsupported format (supported: etcd 3.4 to 3.7)";
      case Errc::AuthEnabled:
        return "the database has authentication enabled";
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const BoltCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace bolt
