#include "raftcheck/driver/program.hpp"

#include <gtest/gtest.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <string>
#include <utility>

namespace raftcheck {
namespace {

// A cluster of one node that starts correctly and then ignores its clients.
class SilentCluster : public Cluster, Node {
 public:
  Node& node(int) override { return *this; }

 private:
  void start(bool) override { isStarting_ = true; }
  void write(std::string_view) override {}
  Leftovers finishStep(bool) override { return {}; }
  Reading read() override {
    const std::string type = std::exchange(isStarting_, false) ? "init_ok" : "done";
    return {R"({"src":"n0","dest":"tester","body":{"in_reply_to":1,"type":")" + type +
            "\"}}"};
  }

  bool isStarting_ = false;
};

TEST(Program, TestsANodeInTheSameProcess) {
  const std::string out = testing::TempDir() + "raftcheck-" + std::to_string(getpid());
  const std::array words = {"exercise", "--until", "store", "--out", out.c_str()};
  testing::internal::CaptureStdout();
  const int status = runProgram(words.size(), words.data(),
                                [] { return std::make_unique<SilentCluster>(); });
  const std::string printed = testing::internal::GetCapturedStdout();
  EXPECT_EQ(status, 1);
  EXPECT_NE(printed.find("exercise --replay " + out + "/schedule.json"), printed.npos);
  EXPECT_TRUE(std::filesystem::exists(out + "/failure.html"));
  std::filesystem::remove_all(out);
}

}  // namespace
}  // namespace raftcheck
