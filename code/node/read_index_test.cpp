// Tests Node::readIndex.
#include <gtest/gtest.h>

#include "node/doors_test.hpp"

namespace node::test {
namespace {

using raftpb::Message;

class ReadIndex : public testing::Test, protected AtTheDoors {
 protected:
  Answer ask() {
    return call([](Node& n) { return n.readIndex(csp::background(), "a read"); });
  }
};

// The read index arrives in a later Ready, if at all, so the call does not wait for it.
TEST_F(ReadIndex, IsOneMessageToTheLoopAndWaitsForNoAnswer) {
  const Answer answer = ask();
  EXPECT_EQ(doors.recvc.recv(), (Message{.type = raftpb::MessageType::MsgReadIndex,
                                         .entries = {{.data = "a read"}}}));
  EXPECT_TRUE(returned(answer));
}

TEST_F(ReadIndex, IsReleasedByTheStop) {
  const Answer answer = ask();
  doors.done.close();
  EXPECT_EQ(answer.get(), base::Errc::Stopped);
}

}  // namespace
}  // namespace node::test
