// Both hands full: performs a play on the loop and looks for one Ready in it.
#include <cstdio>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "node/loop.hpp"

using base::Error;
using node::Doors;
using node::Loop;
using node::Proposal;
using raftpb::MessageType;

namespace {

// The data of entries; the leader's empty entry shows as an empty pair of quotes.
std::vector<std::string> data(const std::vector<raftpb::Entry>& entries) {
  std::vector<std::string> found;
  for (const auto& entry : entries) found.push_back(std::string(entry.data));
  return found;
}

std::string list(const std::vector<raftpb::Entry>& entries) {
  std::string text;
  for (const auto& entry : entries) text += " \"" + std::string(entry.data) + "\"";
  return text.empty() ? " nothing" : text;
}

class Play {
 public:
  // One step. Says why it could not be done, or nothing.
  std::string step(const std::string& word, const std::string& text) {
    loop_.openDoors();
    if (word == "propose") return propose(text);
    if (word != "campaign" && word != "take" && word != "advance")
      return "there is no step `" + word +
             "`; write campaign, propose TEXT, take or advance";
    if (!text.empty()) return leftOver(text);
    return word == "campaign" ? campaign() : word == "take" ? take() : advance();
  }
  bool found() const { return found_; }

 private:
  static std::string leftOver(const std::string& text) {
    return "write one step per line: `" + text + "` is left over";
  }
  std::string campaign() {
    loop_.step({.type = MessageType::MsgHup});
    return {};
  }
  std::string propose(const std::string& text) {
    if (text.empty()) return "the text is missing; write propose TEXT";
    if (const auto space = text.find(' '); space != text.npos)
      return leftOver(text.substr(space + 1));
    if (!loop_.propc)
      return "propc is nil: there is no leader, so the loop takes no proposal";
    const auto result = csp::Channel<Error>::make(1);
    Proposal p{.message = {.type = MessageType::MsgProp}, .result = result};
    p.message.entries.push_back({.data = text});
    loop_.propose(p);
    const Error verdict = *result.recv();
    return verdict ? verdict.message() : std::string();
  }
  std::string take() {
    if (loop_.advancec) return "readyc is nil: the last Ready was not advanced";
    if (!loop_.readyc) return "readyc is nil: there is nothing to do";
    std::printf("         write%s, apply%s\n", list(loop_.rd->entries).c_str(),
                list(loop_.rd->committedEntries).c_str());
    found_ = found_ ||
             (data(loop_.rd->entries) == std::vector<std::string>{"c"} &&
              data(loop_.rd->committedEntries) == std::vector<std::string>{"a", "b"});
    loop_.handOver();
    return {};
  }
  std::string advance() {
    if (!loop_.advancec) return "advancec is nil: no Ready is waiting for advance";
    loop_.advance();
    return {};
  }

  static constexpr auto kSilent = [](raft::Level, const std::string&) {};
  Loop loop_{raft::RawNode({.id = 1}), Doors(), kSilent};
  bool found_ = false;
};

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) return std::fputs("usage: judge FILE\n", stderr), 2;
  std::ifstream file(argv[1]);
  Play play;
  std::string line;
  for (int number = 1; std::getline(file, line); ++number) {
    while (!line.empty() && (line.back() == ' ' || line.back() == '\r')) line.pop_back();
    std::istringstream words(line);
    std::string command;
    if (!(words >> command) || command[0] == '#') continue;
    std::string text;
    std::getline(words >> std::ws, text);
    std::printf("line %2d  %s\n", number, line.c_str());
    const std::string why = play.step(command, text);
    if (!why.empty()) return std::printf("this step fails: %s\n", why.c_str()), 1;
  }
  if (play.found()) return std::puts("One Ready both writes and applies entries."), 0;
  std::puts("the goal is not reached: one Ready must write \"c\" and apply \"a\" \"b\"");
  return 1;
}
