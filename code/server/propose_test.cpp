// Tests that a proposer receives the result of its entry.
#include "server/propose.hpp"

#include <gtest/gtest.h>

#include "fs/memory_disk.hpp"
#include "rafthttp/incoming.hpp"

namespace server {
namespace {

// Allocates three seats. Each request gets a seat number, or 0 if all are taken.
class Seats final : public Application {
 public:
  void apply(const raftpb::Entry& entry) override {
    rafthttp::Incoming in;
    in.add(entry.data);
    given.trigger(in.number().value(), taken_ < 3 ? ++taken_ : 0);
  }
  std::string save() const override { return std::to_string(taken_); }
  void restore(std::string_view state) override {
    taken_ = std::stoi(std::string(state));
  }
  std::optional<std::uint64_t> stateHash() const override { return taken_; }

  WaitsFor<int> given;

 private:
  int taken_ = 0;
};

class ProposeAndWait : public testing::Test {
 protected:
  ProposeAndWait() {
    const std::string nowhere = "http://127.0.0.1:1";
    Options options{.peer = {.id = 1, .clusterId = 7, .urls = {nowhere}},
                    .members = {{.id = 1, .name = "one", .peerUrls = {nowhere}}},
                    .heartbeatInterval = std::chrono::milliseconds(5),
                    .electionTimeout = std::chrono::milliseconds(50)};
    server_ = *Server::start(disk_, std::move(options), seats_);
  }
  ~ProposeAndWait() override { server_->stop(); }

  Result<int> ask(std::uint64_t id, std::chrono::seconds patience) {
    const csp::Cancellable soon = csp::withTimeout({}, patience);
    std::string entry;
    rafthttp::putNumber(entry, id);
    return proposeAndWait(soon.context, *server_, seats_.given, id, entry);
  }

  fs::MemoryDisk disk_;
  Seats seats_;
  std::unique_ptr<Server> server_;
};

TEST_F(ProposeAndWait, ReturnsTheApplicationsResult) {
  constexpr std::chrono::seconds kLong{60};
  for (const int seat : {1, 2, 3, 0, 0}) {
    static std::uint64_t id = 0;
    EXPECT_EQ(ask(++id, kLong), Result<int>(seat));
  }
  ASSERT_FALSE(server_->linearizableReadNotify({}));  // the hash is updated per batch
  const auto state = server_->stateHash();
  EXPECT_EQ(state->hash, 3U);
  EXPECT_GE(state->applied, 5U);
}

TEST_F(ProposeAndWait, EndsWithItsContext) {
  EXPECT_EQ(ask(1, std::chrono::seconds(0)).error(), base::Errc::DeadlineExceeded);
}

}  // namespace
}  // namespace server
