#include "raftcheck/driver/text.hpp"

#include <gtest/gtest.h>

namespace raftcheck {
namespace {

TEST(Text, OrdinaryTextOfAnyLanguageIsUnchanged) {
  const std::string text = "term 3, élu, 任期, 🗳 \\ \"";
  EXPECT_EQ(printable(text), text);
}

TEST(Text, WhatCouldControlATerminalIsEscaped) {
  EXPECT_EQ(printable(std::string("\x1b[2J\r\n\0\x7f", 8)), R"(\x1b[2J\x0d\x0a\x00\x7f)");
  EXPECT_EQ(printable("\xc2\x9b"), R"(\xc2\x9b)");  // the one-character form of ESC [
  EXPECT_EQ(printable("\xef\xbb\xbf{"), R"(\xef\xbb\xbf{)");
}

TEST(Text, InvalidUtf8IsEscaped) {
  EXPECT_EQ(printable("\xe4\xbb"), R"(\xe4\xbb)");                  // cut off
  EXPECT_EQ(printable("\xe0\x80\xaf"), R"(\xe0\x80\xaf)");          // overlong
  EXPECT_EQ(printable("\xed\xa0\x80"), R"(\xed\xa0\x80)");          // a surrogate
  EXPECT_EQ(printable("\xf4\x90\x80\x80"), R"(\xf4\x90\x80\x80)");  // beyond Unicode
}

TEST(Text, ShorteningKeepsCharactersWhole) {
  EXPECT_EQ(shortened("任期", 6), "任期");
  EXPECT_EQ(shortened("任期", 5), "任...");
}

TEST(Text, LastLinesSkipBlankLines) {
  EXPECT_EQ(lastLines("a\r\n  b\n\n \nc\n", 2), (std::vector<std::string>{"  b", "c"}));
  EXPECT_TRUE(lastLines("\n\n", 2).empty());
}

TEST(Text, ShellWordsAreQuotedOnlyWhereNeeded) {
  EXPECT_EQ(shellWords({"./a-b", "", "it's $HOME"}), R"(./a-b '' 'it'\''s $HOME')");
}

}  // namespace
}  // namespace raftcheck
