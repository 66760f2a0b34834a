// The exports through which a page drives one node of "Raft in an evening". It is linked
// with the reader's raft.cpp, and each node is a separate instance of the resulting
// module. The other side is js/evening/node.js.
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "glue/protocol.hpp"

// Throws in JavaScript, and so ends the step.
extern "C" [[clang::import_module("page"), clang::import_name("endless")]] void endless();

namespace {

// A step of the book's node executes a few thousand basic blocks.
constexpr std::int32_t kMaxBlocksPerStep = 20'000'000;

std::int32_t blocksLeft = kMaxBlocksPerStep;
std::string input;
std::string output;
std::vector<std::string> features;
std::unique_ptr<evening::ProtocolNode> node;

}  // namespace

extern "C" {

// The compiler inserts a call of this function into each basic block of the reader's
// file.
void __sanitizer_cov_trace_pc() {
  if (--blocksLeft < 0) endless();
}

// Returns the address at which the page writes an input of this size.
[[clang::export_name("reserve")]] char* reserve(std::size_t bytes) {
  input.resize(bytes);
  return input.data();
}

// Adds the input to the features that the node declares.
[[clang::export_name("declare")]] void declare() {
  features.push_back(input);
}

// Handles the input as one line of the protocol, and returns the size of the output.
[[clang::export_name("step")]] std::size_t step() {
  blocksLeft = kMaxBlocksPerStep;
  if (!node) node = evening::newProtocolNode(std::move(features));
  output.clear();
  for (const std::string& line : node->step(input)) output.append(line).push_back('\n');
  return output.size();
}

[[clang::export_name("output")]] const char* outputAddress() {
  return output.data();
}
}

int main() {
  std::setvbuf(stdout, nullptr, _IONBF, 0);
  std::_Exit(0);  // Skips the destructors, because the page calls the exports afterwards.
}
