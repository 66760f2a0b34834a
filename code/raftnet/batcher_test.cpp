#include "raftnet/batcher.hpp"

#include <gtest/gtest.h>

#include <string>

#include "csp/channel.hpp"

namespace raftnet {
namespace {

using Texts = std::vector<std::string>;

// One worker, which reports each batch and blocks until the test has received it.
class OneWorker : public testing::Test {
 protected:
  void add(const Texts& texts) {
    for (const std::string& text : texts) batcher_.add(text);
  }

  csp::Channel<Texts> served_ = csp::Channel<Texts>::make();
  Batcher<std::string> batcher_{1, 3, 10, [this](Texts texts) { served_.send(texts); }};
};

TEST_F(OneWorker, TakesAllJobsThatArrivedWhileItWasBusy) {
  add({"first"});
  EXPECT_EQ(served_.recv(), Texts{"first"});
  add({"first"});
  while (served_.waitingSenders() == 0) csp::yield();
  add({"a", "b"});
  EXPECT_EQ(served_.recv(), Texts{"first"});
  EXPECT_EQ(served_.recv(), (Texts{"a", "b"}));
}

TEST_F(OneWorker, StopsABatchAtItsSizeLimit) {
  add({"first"});
  while (served_.waitingSenders() == 0) csp::yield();
  add({"aa", "bbbb", "c", "d"});
  EXPECT_EQ(served_.recv(), Texts{"first"});
  ASSERT_EQ(served_.recv(), (Texts{"aa", "bbbb"}))
      << "a batch must end when it reaches its size limit";
  EXPECT_EQ(served_.recv(), (Texts{"c", "d"}));
}

TEST(Batcher, ServesWaitingJobsBeforeItIsDestroyed) {
  int count = 0;
  {
    Batcher<std::string> batcher(1, 0, 10, [&](const Texts& texts) {
      EXPECT_EQ(texts.size(), 1U) << "one at a time";
      ++count;
    });
    for (const char* text : {"a", "b", "c"}) batcher.add(text);
  }
  EXPECT_EQ(count, 3);
}

}  // namespace
}  // namespace raftnet
