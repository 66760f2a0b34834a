// Adds details to the failures that a page shows: the fields of a struct, the error
// behind a truth value or a missing value, and a line that ends each failure in the
// output.
#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <string>
#include <string_view>
#include <type_traits>

#include "base/printers_test.hpp"
#if __has_include("base/result.hpp")
#include "base/result.hpp"
#endif

namespace page {

/// Formats a struct as "{to: 2, term: 5}", without the fields that are zero or empty.
/// clang's __builtin_dump_struct calls it like printf, for each brace and each field.
struct Fields {
  using Text = const char*;

  void operator()(std::string_view format, Text = "") {
    if (format.ends_with("{\n")) text += "{";
    if (format.ends_with("}\n")) text += "}";
  }
  void operator()(Text, Text, Text) {}                             // a base class
  void operator()(Text, Text, Text, Text name) { add(name, ""); }  // a nested struct
  template <class T>
  void operator()(Text, Text, Text, Text name, const T& value) {
    if constexpr (std::is_pointer_v<T> && !std::is_convertible_v<T, Text>) {
      add(name, value ? testing::PrintToString(*value) : "0");
    } else {
      add(name, testing::PrintToString(value));
    }
  }

  void add(Text name, const std::string& value) {
    for (Text empty : {"0", "false", "\"\"", "{}", "(nullopt)", "(nullptr)"}) {
      if (value == empty) return;
    }
    text.append(text.ends_with('{') ? "" : ", ").append(name).append(": ").append(value);
  }

  std::string text;
};

template <class T>
concept Struct = std::is_class_v<T> && !std::is_const_v<T> && std::is_aggregate_v<T> &&
                 !requires(T value) { value.begin(); };

inline testing::AssertionResult withError(bool truth, std::error_code error) {
  return testing::AssertionResult(truth) << base::printing::describe(error);
}

template <class T>
testing::AssertionResult truthOf(const T& value) {
  if constexpr (std::is_same_v<T, std::error_code>) {
    if (value) return withError(true, value);
  } else if constexpr (base::printing::Fallible<T>) {
    if (!value) return withError(false, value.error());
  }
  return testing::AssertionResult(value);
}

inline const char* lastFile = nullptr;  // of the check that the test began last
inline int lastLine = 0;

inline int beginCheck(const char* file, int line) {
  lastFile = file;
  lastLine = line;
  return 0;
}

#if __has_include("base/result.hpp")
/// pack.py makes a Result call this before it aborts for lack of a value.
inline void reportMissingValue(std::error_code error) {
  const auto* test = testing::UnitTest::GetInstance()->current_test_info();
  if (test == nullptr) return;
  if (lastFile == nullptr) beginCheck(test->file(), test->line());
  ADD_FAILURE_AT(lastFile, lastLine)
      << "a call at or after this line must succeed, but it returned "
      << base::printing::describe(error);
}

inline const auto kOnMissingValue = base::onMissingValue = reportMissingValue;
#endif

/// A test that crashes writes no report, so the page reads its failures from the output.
class FailureEnds : public testing::EmptyTestEventListener {
  void OnTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed()) return;
    std::puts("[ END OF FAILURE ]");
    std::fflush(stdout);
  }
};

inline const bool kEndsFailures = [] {
  testing::UnitTest::GetInstance()->listeners().Append(new FailureEnds);
  return true;
}();

}  // namespace page

template <page::Struct T>
class testing::internal::UniversalPrinter<T> {
 public:
  static void Print(const T& value, std::ostream* out) {
    page::Fields fields;
    __builtin_dump_struct(&value, fields);
    *out << fields.text;
  }
};

// Each of GoogleTest's checks starts with this macro.
#undef GTEST_AMBIGUOUS_ELSE_BLOCKER_
#define GTEST_AMBIGUOUS_ELSE_BLOCKER_           \
  switch (page::beginCheck(__FILE__, __LINE__)) \
  case 0:                                       \
  default:

#undef EXPECT_TRUE
#undef EXPECT_FALSE
#undef ASSERT_TRUE
#undef ASSERT_FALSE
#define EXPECT_TRUE(x) \
  GTEST_TEST_BOOLEAN_(page::truthOf(x), #x, false, true, GTEST_NONFATAL_FAILURE_)
#define EXPECT_FALSE(x) \
  GTEST_TEST_BOOLEAN_(!page::truthOf(x), #x, true, false, GTEST_NONFATAL_FAILURE_)
#define ASSERT_TRUE(x) \
  GTEST_TEST_BOOLEAN_(page::truthOf(x), #x, false, true, GTEST_FATAL_FAILURE_)
#define ASSERT_FALSE(x) \
  GTEST_TEST_BOOLEAN_(!page::truthOf(x), #x, true, false, GTEST_FATAL_FAILURE_)
