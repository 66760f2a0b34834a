// Makes GoogleTest print enumerators and errors by name, instead of as bytes or numbers.
//
// All files of a test program must print a type in the same way, so code/CMakeLists.txt
// includes this header in every test. Tested by base/printers_test.cpp.
#pragma once

#include <gtest/gtest.h>

#include <concepts>
#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>
#include <system_error>
#include <type_traits>
#include <utility>

namespace base::printing {

template <class T>
concept ScopedEnum = std::is_enum_v<T> && !std::is_convertible_v<T, int>;

/// A type like base::Result, which holds a value or an error.
template <class T>
concept Fallible = requires(const T& result) {
  *result;
  requires std::same_as<decltype(result.error()), std::error_code>;
};

/// Returns a text that ends with "Color::Red]", or with "(Color)7]" for a nameless value.
template <auto value>
const char* signature() {
  return __PRETTY_FUNCTION__;
}

/// Returns the name of `value` if it is among `numbers` and has one, or else its number.
template <class Enum, int... numbers>
std::string nameAmong(Enum value, std::integer_sequence<int, numbers...>) {
  const char* const signatures[] = {signature<static_cast<Enum>(numbers)>()...};
  const auto number = static_cast<std::int64_t>(value);
  if (number < 0 || number >= std::ssize(signatures)) return std::to_string(number);
  std::string_view text = signatures[number];
  text.remove_suffix(1);
  return std::string(text.substr(text.find_last_of(":) ") + 1));
}

inline std::string describe(std::error_code error) {
  return error ? "the error \"" + error.message() + "\"" : "no error";
}

template <ScopedEnum Enum>
std::string describe(Enum value) {
  if constexpr (std::is_error_code_enum_v<Enum> || std::is_same_v<Enum, std::errc>) {
    return describe(make_error_code(value));
  } else {
    return nameAmong(value, std::make_integer_sequence<int, 32>());
  }
}

template <Fallible Result>
std::string describe(const Result& result) {
  return result ? testing::PrintToString(*result) : describe(result.error());
}

template <class T>
concept Described = std::same_as<T, std::remove_cvref_t<T>> &&
                    (ScopedEnum<T> || Fallible<T> || std::same_as<T, std::error_code>);

}  // namespace base::printing

// The documented PrintTo would need an overload in each type's namespace, including std.
template <base::printing::Described T>
class testing::internal::UniversalPrinter<T> {
 public:
  static void Print(const T& value, std::ostream* out) {
    *out << base::printing::describe(value);
  }
};
