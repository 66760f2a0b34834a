// Result<T>: a value, or the refusal that came instead of it.
//
// Go returns both, "value, err", and trusts the caller to look at the second first. Here
// there is one object which holds one of the two, and taking the value of a refusal is a
// broken invariant. Result wraps a std::expected, whose `*` does not check for a value,
// and whose error() must not be called after a success.
//
// Tested by base/result_test.cpp.
#pragma once

#include <expected>
#include <utility>

#include "base/check.hpp"
#include "base/error.hpp"

namespace base {

/// A T, or an Error that says why there is none: `if (result)` asks which.
template <class T>
class [[nodiscard]] Result {
 public:
  Result(T value) : state_(std::in_place, std::move(value)) {}
  Result(Error error) : state_(std::unexpect, error) {
    RAFT_CHECK(error, "a Result without a value says why there is none");
  }
  Result(Errc code) : Result(make_error_code(code)) {}

  explicit operator bool() const { return state_.has_value(); }  ///< is there a value?

  /// The value; asking a refusal for it is a bug.
  T& operator*() & { return *checked(valueOrNull()); }
  const T& operator*() const& { return *checked(valueOrNull()); }
  T operator*() && { return std::move(*checked(valueOrNull())); }
  T* operator->() { return &**this; }              ///< into the value, likewise
  const T* operator->() const { return &**this; }  ///< into the value, likewise

  /// The refusal, or no Error if there is a value.
  Error error() const { return state_.error_or(Error()); }

  bool operator==(const Result&) const = default;

 private:
  auto* valueOrNull(this auto& self) { return self.state_ ? &*self.state_ : nullptr; }

  template <class Pointer>
  static Pointer checked(Pointer value) {
    RAFT_CHECK(value != nullptr, "a refusal has no value");
    return value;
  }

  std::expected<T, Error> state_;
};

}  // namespace base
