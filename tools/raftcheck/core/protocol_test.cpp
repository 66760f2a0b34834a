#include "raftcheck/core/protocol.hpp"

#include <gmock/gmock.h>

#include <string>
#include <utility>
#include <vector>

#include "raftcheck/core/in_process_test.hpp"
#include "raftcheck/core/step.hpp"

namespace raftcheck::core {
namespace {

using testing::HasSubstr;

std::string lineTo(const std::string& dest, const std::string& body) {
  return R"({"src":"n0","dest":")" + dest + R"(","body":)" + body + "}";
}

std::string doneWith(const std::string& state) {
  return lineTo("tester", R"({"type":"done","state":)" + state + "}");
}

std::string violationIn(const std::string& line, Output& output) {
  JsonDocument document;
  return parseOutput(document, line, 0, 3, output);
}

Output parsedLine(const std::string& line) {
  Output output;
  EXPECT_EQ(violationIn(line, output), "");
  return output;
}

TEST(Protocol, EachViolationGetsOneLineThatNamesIt) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"became leader\x1b[2J", "print debugging output to standard error"},
      {"", "only for JSON objects"},
      {"{'src': 'n0'}", "invalid JSON at byte 2"},
      {lineTo("n1", R"({"type":"a"})") + "{}", "one whole object on each line"},
      {lineTo("n1", R"({"type":"a"})") + std::string(1, '\0'), "invalid JSON"},
      {lineTo("n1", "{\"type\":\"\xff\"}"), "invalid JSON"},
      {lineTo("n1", std::string(100'000, '[')), "nested more than 200 levels"},
      {std::string(kMaxLineBytes + 1, '{'), "more than 4 MiB"},
      {R"({"dest":"n1","body":{"type":"a"}})", "without `src`"},
      {R"({"src":"n1","dest":"n2","body":{"type":"a"}})", R"(it must be "n0")"},
      {R"({"src":"c1","dest":"c1","body":{"type":"a"}})", R"(it must be "n0")"},
      {lineTo("n3", R"({"type":"a"})"), "one of `node_ids`"},
      {lineTo("n01", R"({"type":"a"})"), "one of `node_ids`"},
      {lineTo("n1", "[]"), "`body` is []"},
      {lineTo("n1", R"({"type":1})"), "`type` is 1"},
      {lineTo("tester", R"({"type":"fsync"})"), "sent `fsync` to the tester"},
      {lineTo("tester", R"({"type":"store","key":1,"value":1})"), "`key` is 1"},
      {lineTo("tester", R"({"type":"store","key":"a"})"), "without `value`"},
      {lineTo("tester", R"({"type":"init_ok"})"), "without `in_reply_to`"},
      {lineTo("tester", R"({"type":"init_ok","in_reply_to":1,"features":"reset"})"),
       "a list of strings"},
      {lineTo("tester", R"({"type":"done","wake":"5"})"), "`wake` is \"5\""},
      {lineTo("c1", R"({"type":"write_ok"})"), "without `in_reply_to`"},
      {doneWith(R"({"role":"Leader","term":1})"), "`role` is \"Leader\""},
      {doneWith(R"({"role":"leader"})"), "without `term`"},
      {doneWith(R"({"role":"leader","term":1,"commit":-1})"), "`commit` is -1"},
      {doneWith(R"({"role":"leader","term":1,"compacted":-1})"), "`compacted` is -1"},
      {doneWith(R"({"role":"leader","term":1,"log":[{}]})"), "a list of terms"},
  };
  for (const auto& [line, expected] : cases) {
    Output output;
    const std::string violation = violationIn(line, output);
    EXPECT_THAT(violation, HasSubstr(expected));
    EXPECT_EQ(violation.find_first_of("\n\x1b\xff"), std::string::npos);
    EXPECT_LT(violation.size(), 250U);
  }
}

TEST(Protocol, AcceptsWhatOtherLanguagesWrite) {
  EXPECT_EQ(parsedLine(doneWith(R"({"role":"leader","term":2.0,"log":null})")).state,
            (State{.role = State::Role::Leader, .term = 2}));
  EXPECT_EQ(parsedLine(lineTo("tester", R"({"type":"done","wake":198.2})")).wake, 199);
  EXPECT_EQ(parsedLine(lineTo("tester", R"({"type":"done","wake":null,"x":1})")).wake,
            std::nullopt);
  EXPECT_GT(parsedLine(lineTo("tester", R"({"type":"done","wake":1e300})")).wake,
            Millis{1} << 40U);
  EXPECT_EQ(
      parsedLine(R"({"src":"c12","dest":"n1","body":{"type":"read"}})").forwardedFor, 12);
}

TEST(Protocol, MessageKeepsItsOrderAndItsExactNumbers) {
  const std::string body =
      R"({"type":"a","z":[0.10,18446744073709551615,123456789012345678901,-7],)"
      R"("a":{"":"é\"\\\n","b":[[],{}]}})";
  EXPECT_EQ(parsedLine(" " + lineTo("n1", " " + body + " ") + "\r").json, body);
}

TEST(Json, StringsAreValidWhateverTheNodePrinted) {
  EXPECT_EQ(jsonString("a\"\x01\xc2\x9b"), R"("a\"\u0001\u009b")");
  EXPECT_EQ(jsonString("é\xed\xa0"), "\"é\ufffd\ufffd\"");
  EXPECT_EQ(excerpt("ééé", 3), "éé...");
}

std::optional<Failure> failureOfStep(const test::Lines& lines, bool isInit) {
  test::InProcessCluster cluster([&](bool /*isReset*/) {
    return [&](std::string_view /*line*/, test::Lines& out) { out = lines; };
  });
  cluster.node(0).start(false);
  return Stepper(3, Features()).run(cluster.node(0), 0, "{}", isInit, nullptr);
}

TEST(Stepper, ChecksTheStepAsAWhole) {
  const std::string done = lineTo("tester", R"({"type":"done"})");
  const std::string initOk = lineTo("tester", R"({"type":"init_ok","in_reply_to":1})");
  const std::string withReset =
      lineTo("tester", R"({"type":"init_ok","in_reply_to":1,"features":["reset"]})");
  const auto message = [](const test::Lines& lines, bool isInit) {
    return failureOfStep(lines, isInit).value_or(Failure()).message;
  };
  EXPECT_EQ(message({initOk, done}, true), "");
  EXPECT_THAT(message({done}, true), HasSubstr("must send `init_ok`"));
  EXPECT_THAT(message({initOk, done}, false), HasSubstr("was not `init`"));
  EXPECT_THAT(message({withReset, done}, true), HasSubstr("changed its `features`"));
  EXPECT_THAT(message({done, done}, false), HasSubstr("after `done`"));
  EXPECT_THAT(message(test::Lines(kMaxStepLines + 1, initOk), true),
              HasSubstr("endless loop"));
  EXPECT_EQ(message({}, false), "n0 did not finish its step");
}

}  // namespace
}  // namespace raftcheck::core
