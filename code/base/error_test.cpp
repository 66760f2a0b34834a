#include "base/error.hpp"

#include <gtest/gtest.h>

#include <set>
#include <string>

namespace {

using base::Errc;
using base::Error;

TEST(Error, DefaultIsNoRefusal) {
  EXPECT_FALSE(Error());
}

TEST(Error, IsMadeFromAName) {
  const Error error = Errc::Canceled;
  EXPECT_TRUE(error);
  EXPECT_EQ(error, Errc::Canceled);
  EXPECT_NE(error, Errc::DeadlineExceeded);
}

TEST(Error, SpeaksTheTextsOfGoAndEtcd) {
  EXPECT_EQ(Error(Errc::Canceled).message(), "context canceled");
  EXPECT_EQ(Error(Errc::DeadlineExceeded).message(), "context deadline exceeded");
#if STAGE >= FRONT_DOOR
  EXPECT_EQ(Error(Errc::ProposalDropped).message(), "raft proposal dropped");
  EXPECT_EQ(Error(Errc::Stopped).message(), "raft: stopped");
#endif
}

TEST(Error, EveryNameHasATextOfItsOwn) {
  std::set<std::string> texts;
  for (int code = 1; code < 100; ++code) {
    const std::string text = base::raftCategory().message(code);
    if (text == "unknown error " + std::to_string(code)) continue;
    EXPECT_TRUE(texts.insert(text).second) << text;
    EXPECT_EQ(texts.size(), static_cast<std::size_t>(code)) << "one before it has none";
  }
  EXPECT_GE(texts.size(), 2U);
}

TEST(Error, SaysSoWhenItKnowsNoText) {
  EXPECT_EQ(base::raftCategory().message(999), "unknown error 999");
}

}  // namespace
