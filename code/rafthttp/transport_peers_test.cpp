// Adding, moving and removing peers.
#include <gtest/gtest.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <fstream>

#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

TEST(Transport, SendsToAPeersNewAddressEachTimeItMoves) {
  TestMember one(member(1));
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  for (int move = 0; move < 2; ++move) {
    const TestMember two(member(2));
    one.transport.addPeer(2, {two.url()});
    one.transport.send(heartbeat(1, 2));
    EXPECT_EQ(two.heard.next(), heartbeat(1, 2));
  }
}

TEST(Transport, KeepsItsConnectionsToAPeerThatHasNotMoved) {
  TestMember one(member(1));
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  const auto peer = one.transport.find(2);
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  EXPECT_EQ(one.transport.find(2), peer);
}

// Member 2 sent a request before it was added as a peer, so it was first a remote.
TEST(Transport, SendsNothingMoreToAPeerThatWasRemoved) {
  TestMember one(member(1));
  TestMember two(member(2));
  one.transport.addRemote(2, {two.url()});
  connect(one, two);
  one.transport.removePeer(2);
  EXPECT_FALSE(one.transport.find(2));
  EXPECT_TRUE(eventually([&] { return !two.transport.find(1)->hasStreams(); }));
  one.transport.send(heartbeat(1, 2, 1));
  connect(one, two);  // member 2 becomes a peer again
  one.transport.send(heartbeat(1, 2, 2));
  EXPECT_EQ(two.heard.next(), heartbeat(1, 2, 2));
}

// A member that was down while another joined must respond to the new member, however
// many unknown senders have become remotes before and since.
TEST(Transport, RespondsToAMemberThatItDoesNotKnowYet) {
  TestMember old(member(1));
  const auto meetStrangers = [&old](raft::NodeId first, raft::NodeId last) {
    for (raft::NodeId id = first; id <= last; ++id) {
      old.transport.addRemote(id, {"http://127.0.0.1:1"});
    }
  };
  meetStrangers(10, 39);
  TestMember joined(member(9));
  Config config = member(9);
  config.urls = {"http://127.0.0.1:1", joined.url()};
  Transport its(config, joined.heard);
  its.addPeer(1, {old.url()});
  its.send(heartbeat(9, 1));
  ASSERT_EQ(old.heard.next(), heartbeat(9, 1));
  its.stop();  // otherwise its retries would add the remote again
  meetStrangers(40, 54);
  const auto arrives = [&] {
    old.transport.send(heartbeat(1, 9));
    return joined.heard.messages.size() > 0;
  };
  EXPECT_TRUE(eventually(arrives, std::chrono::seconds(10)))
      << "a member must be able to respond to a new peer that has sent its URLs";
}

// While this object exists, only `count` more threads can be created. It limits the
// address space and gives each new thread a 1 GiB stack.
class FewThreads {
 public:
  explicit FewThreads(std::size_t count) {
    constexpr std::size_t kStack = 1U << 30U;
    pthread_getattr_default_np(&usual_);
    pthread_attr_t large = usual_;
    pthread_attr_setstacksize(&large, kStack);
    pthread_setattr_default_np(&large);

    std::size_t pages = 0;
    std::ifstream("/proc/self/statm") >> pages;
    getrlimit(RLIMIT_AS, &all_);
    const std::size_t used = pages * static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
    const rlimit few{.rlim_cur = used + count * kStack + kStack / 2,
                     .rlim_max = all_.rlim_max};
    setrlimit(RLIMIT_AS, &few);
  }
  ~FewThreads() {
    setrlimit(RLIMIT_AS, &all_);
    pthread_setattr_default_np(&usual_);
  }
  FewThreads(const FewThreads&) = delete;

 private:
  pthread_attr_t usual_{};
  rlimit all_{};
};

// A peer needs six threads.
TEST(Transport, StopsItsThreadsIfAPeerCannotStartAllOfThem) {
  (void)csp::after({}).recv();  // starts the timer's thread in advance
  Heard heard;
  const Config config = member(1);
  const auto connect = [&] {
    const Peer peer(config, heard, 2, {"http://127.0.0.1:1"}, [](const Message&) {});
  };
  for (std::size_t count = 0; count < 6; ++count) {
    const FewThreads few(count);
    EXPECT_THROW(connect(), std::system_error) << count;
  }
  connect();
}

// Every request names its sender, so addRemote() is called repeatedly for each member.
TEST(Transport, StartsNoThreadsForAKnownPeerOrRemote) {
  TestMember one(member(1));
  one.transport.addPeer(2, {"http://127.0.0.1:1"});
  one.transport.addRemote(3, {"http://127.0.0.1:1"});
  const FewThreads none(0);
  EXPECT_NO_THROW(one.transport.addRemote(2, {"http://127.0.0.1:2"}));
  EXPECT_NO_THROW(one.transport.addRemote(3, {"http://127.0.0.1:2"}));
  EXPECT_THROW(one.transport.addRemote(4, {"http://127.0.0.1:2"}), std::system_error);
}

TEST(Transport, TellsAMemberThatItWasRemoved) {
  TestMember one(member(1));
  TestMember two(member(2));
  two.heard.removed = 1;
  one.transport.addPeer(2, {two.url()});
  EXPECT_TRUE(eventually([&] { return one.heard.wasRemoved.load(); }));
}

// A member that has no streams yet sends its messages through the pipeline.
TEST(Transport, TellsAMemberThatItWasRemovedWhenItSendsARequest) {
  TestMember two(member(2));
  two.heard.removed = 1;
  Heard heard;
  const Config config = member(1);
  const Pipeline pipeline(config, heard, 2, {two.url()});
  pipeline.messages().send(heartbeat(1, 2));
  EXPECT_TRUE(eventually([&] { return heard.wasRemoved.load(); }));
  EXPECT_EQ(two.heard.messages.size(), 0U);
}

}  // namespace
}  // namespace rafthttp
