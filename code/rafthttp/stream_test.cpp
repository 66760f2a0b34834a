#include "rafthttp/stream.hpp"

#include <gtest/gtest.h>

#include "rafthttp/members_test.hpp"

namespace rafthttp {
namespace {

using raftpb::MessageType;

const Message kVote{.type = MessageType::MsgVote, .to = 1, .from = 2, .term = 4};

// Attaches a connection to a StreamWriter and records the messages written to it.
class Ear {
 public:
  explicit Ear(StreamWriter& writer)
      : thread_([this, &writer] {
          MessageCodec codec;
          writer.writeTo(
              [this](std::string_view bytes) {
                in_.add(bytes);
                while (const auto m = codec_.decode(in_)) heard_.messages.send(*m);
                return true;
              },
              codec);
        }) {}
  ~Ear() { waitForTheEnd(); }

  void waitForTheEnd() {
    if (thread_.joinable()) thread_.join();
  }
  std::optional<Message> next() const { return heard_.next(); }

 private:
  Heard heard_;
  Incoming in_;
  MessageCodec codec_;
  csp::Thread thread_;
};

// A peer reconnects before the writer has noticed that the old connection is broken.
TEST(StreamWriter, KeepsTheNewConnectionWhenTheOldOneEnds) {
  const auto until = csp::withCancel({});
  StreamWriter writer(until.context);
  Ear old(writer);
  ASSERT_TRUE(eventually([&] { return static_cast<bool>(writer.messages()); }));
  Ear current(writer);
  old.waitForTheEnd();
  ASSERT_TRUE(writer.messages());
  writer.messages().send(kVote);
  EXPECT_EQ(current.next(), kVote);
  until.cancel();
}

TEST(StreamWriter, HasNoQueueAfterTheLastConnectionEnds) {
  StreamWriter writer({});
  const auto isBroken = [](std::string_view) { return false; };
  MessageCodec codec;
  for (int connection = 0; connection < 2; ++connection) {
    csp::Thread writing([&] { writer.writeTo(isBroken, codec); });
    EXPECT_TRUE(eventually([&] { return static_cast<bool>(writer.messages()); }));
    writer.messages().send(kVote);
    writing.join();
    EXPECT_FALSE(writer.messages());
  }
}

// A reader closes a connection that is silent for 5 seconds.
TEST(StreamWriter, SendsLinkHeartbeatsRepeatedly) {
  const auto patience = csp::withTimeout({}, kConnTimeout);
  StreamWriter writer(patience.context);
  MessageCodec codec;
  Incoming in;
  int heard = 0;
  writer.writeTo(
      [&](std::string_view bytes) {
        in.add(bytes);
        while (const auto m = codec.decode(in)) heard += isLinkHeartbeat(*m) ? 1 : 0;
        return heard < 2;
      },
      codec);
  EXPECT_EQ(heard, 2);
}

// A peer that sends the given bytes on each stream and then closes the stream.
class Speaker {
 public:
  explicit Speaker(std::vector<std::string> streams) : streams_(std::move(streams)) {
    auto server = newServer({});
    server->Get("/raft/stream/.*", [this](const httplib::Request&, auto& response) {
      response.set_content(streams_.at(asked_++), "application/octet-stream");
    });
    listener_ = *Listener::open("http://127.0.0.1:0", std::move(server));
  }
  std::string url() const {
    return "http://127.0.0.1:" + std::to_string(listener_->port());
  }

 private:
  const std::vector<std::string> streams_;
  std::atomic<std::size_t> asked_ = 0;
  std::unique_ptr<Listener> listener_;
};

// Records the messages that a StreamReader delivers, and its log lines.
class Reader : public testing::Test {
 protected:
  // Calls listen() once for each stream.
  Error listenTo(const std::vector<std::string>& streams, StreamType type) {
    const Speaker speaker(streams);
    StreamReader reader(config, type, 2, {speaker.url()}, status,
                        [this](Message m) { heard.push_back(std::move(m)); });
    Error last;
    for (std::size_t i = 0; i < streams.size(); ++i) last = reader.listen();
    return last;
  }

  std::vector<Message> heard;
  std::vector<std::string> log;
  const Config config{.id = 1, .logger = [this](raft::Level, const std::string& line) {
                        log.push_back(line);
                      }};
  PeerStatus status{config.logger, 2};
};

TEST_F(Reader, ReportsAndLogsADecodingError) {
  EXPECT_EQ(listenTo({"\x07"}, StreamType::MsgAppV2), Errc::UnknownFrame);
  EXPECT_FALSE(status.isActive());
  EXPECT_EQ(log, (std::vector<std::string>{
                     "peer 2 became active",
                     "peer 2 became inactive: failed to parse type in msgappv2 stream"}));
}

// A partial message from a broken connection must not affect the next connection.
TEST_F(Reader, ResetsTheDecoderForEachConnection) {
  const Message append{.type = MessageType::MsgApp,
                       .to = 1,
                       .from = 2,
                       .term = 3,
                       .logTerm = 2,
                       .index = 8,
                       .entries = {{.term = 3, .index = 9, .data = "tea"}}};
  std::string whole;
  MsgAppV2Codec(2, 1).encode(append, whole);
  EXPECT_FALSE(
      listenTo({whole.substr(0, whole.size() / 2), whole, whole}, StreamType::MsgAppV2));
  EXPECT_EQ(heard, (std::vector<Message>{append, append}));
}

// Link heartbeats are not Raft messages.
TEST_F(Reader, DeliversMessagesButNotLinkHeartbeats) {
  std::string said;
  for (const Message& m : {linkHeartbeat(), kVote, linkHeartbeat(), kVote}) {
    MessageCodec().encode(m, said);
  }
  EXPECT_FALSE(listenTo({said}, StreamType::Message));
  EXPECT_EQ(heard, (std::vector<Message>{kVote, kVote}));
}

TEST_F(Reader, KeepsThePeerActiveIfItsStreamEndsCleanly) {
  EXPECT_FALSE(listenTo({"", "", ""}, StreamType::Message));
  EXPECT_TRUE(status.isActive());
  EXPECT_EQ(log, std::vector<std::string>{"peer 2 became active"});
}

}  // namespace
}  // namespace rafthttp
