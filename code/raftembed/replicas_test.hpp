// A state machine for tests, and a fixture that runs replicas on local ports.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <future>
#include <istream>
#include <iterator>
#include <mutex>
#include <ostream>
#include <stdexcept>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "fs/folder_test.hpp"
#include "raftembed/replica.hpp"
#include "server/testing/servers_test.hpp"

namespace raftembed::test {

using server::test::eventually;
using std::chrono::milliseconds;
using testing::HasSubstr;

/// A test with several voters expects its leader to stay, even if an fsync is slow.
inline constexpr milliseconds kStableElectionTimeout{2000};

/// Concatenates its commands, and returns the new length. The command "throw" throws.
class Journal final : public StateMachine {
 public:
  /// Makes apply() wait until `resume` is set.
  struct Pause {
    std::promise<void> resume;
    std::shared_future<void> resumed = resume.get_future();
  };

  std::string apply(std::string_view command) override {
    if (pause != nullptr) pause.load()->resumed.wait();
    if (command == "call") return onCall();
    if (command == "throw") throw std::runtime_error("bad command");
    const std::lock_guard lock(lock_);
    text_ += command;
    return std::to_string(text_.size());
  }
  SnapshotWriter snapshot() override {
    ++snapshots;
    return [copy = text(), fails = failsToWrite.load()](std::ostream& out) {
      return out << copy && !fails;
    };
  }
  bool restore(std::istream& in) override {
    ++restores;
    const std::lock_guard lock(lock_);
    text_.clear();
    std::string block(10'000, '\0');  // reading single bytes is slow under a sanitizer
    while (in.read(block.data(), std::ssize(block)).gcount() > 0) {
      text_.append(block.data(), static_cast<std::size_t>(in.gcount()));
    }
    return text_.size() <= maxRestoreBytes;
  }
  void onLeadership(bool isLeader) override {
    EXPECT_NE(leads.exchange(isLeader), isLeader) << "the notifications alternate";
  }
  void onFatalError(const std::string& message) override { fatal_.set_value(message); }

  std::string text() const {
    const std::lock_guard lock(lock_);
    return text_;
  }
  /// Waits for onFatalError, and returns its message.
  std::string fatalError() {
    auto message = fatal_.get_future();
    const bool hasCome =
        message.wait_for(server::test::kLong) == std::future_status::ready;
    return hasCome ? message.get() : "no fatal error";
  }

  std::function<std::string()> onCall;  ///< Gives the result of the command "call".
  std::atomic<bool> failsToWrite = false;
  std::atomic<std::size_t> maxRestoreBytes = SIZE_MAX;
  std::atomic<Pause*> pause = nullptr;
  std::atomic<int> snapshots = 0;
  std::atomic<bool> leads = false;
  std::atomic<int> restores = 0;

 private:
  mutable std::mutex lock_;
  std::string text_;
  std::promise<std::string> fatal_;
};

/// Up to four replicas, numbered from 0. Each open() starts with a new Journal.
class Replicas : public testing::Test {
 protected:
  // Other test processes use other loopback addresses.
  static std::string host() {
    return base::text("127.2.", getpid() / 250 % 250, ".", getpid() % 250 + 1);
  }
  std::string url(std::size_t i) const {
    return base::text(scheme_, "://", host(), ":", 23800 + i);
  }
  Options options(std::size_t i) const {
    Options result = common_;
    result.directory = base::text(folder_.path(), "/", i);
    result.url = url(i);
    result.joins = i >= founders_;
    for (std::size_t each = 0; each < founders_; ++each) {
      result.peers.push_back(url(each));
    }
    return result;
  }

  /// Returns the error of Replica::open.
  std::string open(std::size_t i, Options given,
                   const std::function<void(Journal&)>& prepare = nullptr) {
    close(i);
    journals_[i] = std::make_unique<Journal>();
    if (prepare) prepare(*journals_[i]);
    auto [opened, error] = Replica::open(std::move(given), *journals_[i]);
    EXPECT_EQ(opened == nullptr, !error.empty());
    replicas_[i] = std::move(opened);
    return error;
  }
  std::string open(std::size_t i) { return open(i, options(i)); }
  void close(std::size_t i) { replicas_[i].reset(); }

  /// Founds a cluster, and waits until each founder has a leader and has caught up.
  void found(std::size_t count) {
    founders_ = count;
    if (count > 1) common_.electionTimeout = kStableElectionTimeout;
    std::vector<std::future<std::string>> errors;
    for (std::size_t i = 0; i < count; ++i) {
      errors.push_back(std::async(std::launch::async, [this, i] { return open(i); }));
    }
    for (auto& error : errors) ASSERT_EQ(error.get(), "");
    for (std::size_t i = 0; i < count; ++i) catchUp(i);
  }
  void catchUp(std::size_t i) {
    ASSERT_TRUE(eventually([&] { return replica(i).readBarrier().isApplied(); }));
  }
  /// Submits commands until a new snapshot is complete, which the start of the one after
  /// it proves.
  void fillUntilSnapshot(std::size_t i) {
    const int wanted = journal(i).snapshots + 2;
    while (journal(i).snapshots < wanted) ASSERT_EQ(replica(i).submit("x").error, "");
  }
  std::size_t leader() {
    std::size_t found = 0;
    EXPECT_TRUE(eventually([&] {
      found = (found + 1) % replicas_.size();
      return replicas_[found] && replica(found).status().leader == url(found);
    }));
    return found;
  }

  Replica& replica(std::size_t i) { return *replicas_[i]; }
  Journal& journal(std::size_t i) { return *journals_[i]; }

  Options common_ = {.heartbeatInterval = milliseconds(10),
                     .electionTimeout = milliseconds(500),
                     .requestTimeout = milliseconds(30'000)};
  std::string scheme_ = "http";
  std::size_t founders_ = 1;
  fs::TestFolder folder_;
  std::array<std::unique_ptr<Journal>, 4> journals_;
  std::array<std::unique_ptr<Replica>, 4> replicas_;
};

}  // namespace raftembed::test
