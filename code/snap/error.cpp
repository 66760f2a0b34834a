// The messages of the snapshot error codes. Tested by snap/snapshotter_test.cpp.
#include "snap/error.hpp"

#include <string>

namespace snap {
namespace {

class SnapCategory final : public std::error_category {
 public:
  const char* name() const noexcept override { return "snap"; }

  std::string message(int code) const override {
    switch (static_cast<Errc>(code)) {
      case Errc::NoSnapshot:
        return "snap: no available snapshot";
      case Errc::EmptySnapshot:
        return "snap: empty snapshot";
      case Errc::CrcMismatch:
        return "snap: crc mismatch";
    }
    return "unknown error " + std::to_string(code);
  }
};

}  // namespace

Error make_error_code(Errc code) noexcept {
  static const SnapCategory category;
  return {static_cast<int>(code), category};
}

}  // namespace snap
