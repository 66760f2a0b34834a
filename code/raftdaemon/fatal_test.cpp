#include "raftdaemon/fatal.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <functional>
#include <new>
#include <thread>
#include <utility>

#include "wal/error.hpp"

namespace raftdaemon {
namespace {

std::string remedyFor(int why) {
  return raftdaemon::remedyFor({why, std::generic_category()}, "otherwise");
}

TEST(Refusal, NamesARemedyForEachExhaustedResource) {
  const std::pair<int, const char*> cases[] = {
      {ENOSPC, "disk space"},   {EDQUOT, "disk space"}, {EFBIG, "ulimit -f"},
      {EACCES, "write access"}, {EROFS, "read-write"},  {EMFILE, "ulimit -n"},
      {ENOMEM, "more memory"},  {EAGAIN, "ulimit -u"},  {EIO, "otherwise"},
  };
  for (const auto& [why, words] : cases) {
    EXPECT_NE(remedyFor(why).find(words), std::string::npos) << why;
  }
  EXPECT_EQ(raftdaemon::remedyFor(wal::Errc::CrcMismatch, "otherwise"), "otherwise");
}

// An old copy lacks the member's later votes and entries, and a cluster's only member has
// no peer to recover its data from. INV-THREE_PROCESSES-3
TEST(Refusal, AdvisesNothingThatLosesData) {
  for (const bool isAlone : {false, true}) {
    const std::string advice = rejoinAdvice(isAlone);
    EXPECT_TRUE(advice.starts_with("replace the member: move the old directory aside"))
        << advice;
    EXPECT_EQ(advice.find("copy"), std::string::npos);
    EXPECT_EQ(advice.find("keep its directory") != std::string::npos, isAlone);
  }
}

TEST(RefusalDeathTest, ExitsWithARemedyWithoutMemoryOrThreads) {
  GTEST_FLAG_SET(death_test_style, "threadsafe");
  const auto die = [](const std::function<void()>& of) {
    installExhaustionHandlers();
    std::thread(of).join();
  };
  EXPECT_EXIT(die([] { std::get_new_handler()(); }), testing::ExitedWithCode(1),
              "out of memory — provide more");
  EXPECT_EXIT(die([] { throw std::system_error(EAGAIN, std::generic_category()); }),
              testing::ExitedWithCode(1), "cannot create a thread — allow more");
}

}  // namespace
}  // namespace raftdaemon
