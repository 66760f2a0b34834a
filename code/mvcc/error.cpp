// The messages of the store's errors. Tested by mvcc/store_test.cpp.
#include "mvcc/error.hpp"

#include <string>

namespace mvcc {
namespace {

class MvccCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "mvcc"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::Compacted:
        return "mvcc: required revision has been compacted";
      case Errc::FutureRev:
        return "mvcc: required revision is a future revision";
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const MvccCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace mvcc
