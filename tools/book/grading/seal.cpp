// The main() of a graded test program. It reports the failed expectations to the grader.
//
// The submission runs in this process too, so the report alone cannot be trusted. After
// the tests, the grader sends a random token, and the program must report a failure that
// contains it. A submission that exits early or suppresses failures cannot do that.
// launcher.py receives the report, and symbols.py stops submissions from forging it.
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <cstdlib>
#include <string>
#include <vector>

namespace {

// Collects the message of each failed expectation.
class FailureCollector final : public testing::EmptyTestEventListener {
 public:
  void OnTestPartResult(const testing::TestPartResult& result) override {
    if (!result.failed()) return;
    std::string text = result.file_name() == nullptr ? "" : result.file_name();
    if (!text.empty()) text += ":" + std::to_string(result.line_number()) + "\n";
    failures.push_back(text + result.message());
  }

  std::vector<std::string> failures;
};

// Requests the grader's token after the last test, and fails with it.
class TokenChallenge final : public testing::Environment {
 public:
  explicit TokenChallenge(int grader) : grader_(grader) {}

  void TearDown() override {
    std::array<char, 32> token{};
    const bool asked = write(grader_, "?", 2) == 2;
    const ssize_t size = asked ? read(grader_, token.data(), token.size()) : 0;
    ADD_FAILURE() << std::string(token.data(),
                                 size > 0 ? static_cast<std::size_t>(size) : 0);
  }

 private:
  int grader_;
};

// Sends `text`, terminated by a zero byte.
void report(int grader, const std::string& text) {
  const char* rest = text.c_str();
  std::size_t left = text.size() + 1;
  while (left > 0) {
    const ssize_t sent = write(grader, rest, left);
    if (sent <= 0) std::abort();
    rest += sent;
    left -= static_cast<std::size_t>(sent);
  }
}

}  // namespace

int main(int argc, char** argv) {
  testing::InitGoogleTest(&argc, argv);
  const char* number = std::getenv("BOOK_JUDGE");
  if (number == nullptr) return RUN_ALL_TESTS();  // it only lists its tests
  const int grader = std::atoi(number);
  testing::UnitTest& all = *testing::UnitTest::GetInstance();
  auto* collector = new FailureCollector;  // GoogleTest takes ownership
  all.listeners().Append(collector);
  testing::AddGlobalTestEnvironment(new TokenChallenge(grader));
  const int result = RUN_ALL_TESTS();
  for (const std::string& failure : collector->failures) report(grader, failure);
  report(grader,
         "ran " + std::to_string(all.test_to_run_count() - all.skipped_test_count()));
  return result;
}
