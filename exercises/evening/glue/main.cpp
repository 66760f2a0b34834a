// The program that raftcheck starts once per node. Its arguments are features to declare.
#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <string>

#include "glue/protocol.hpp"

int main(int argc, char** argv) {
  // The protocol keeps the real standard output; what raft.cpp prints goes to stderr.
  std::FILE* protocol = fdopen(dup(STDOUT_FILENO), "w");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  std::setvbuf(stdout, nullptr, _IONBF, 0);

  // An endless loop that appends to the log must not use up the machine's memory.
  constexpr rlim_t kMaxMemoryBytes = 256 << 20;
  const rlimit memory{kMaxMemoryBytes, kMaxMemoryBytes};
  setrlimit(RLIMIT_DATA, &memory);

  auto node = evening::newProtocolNode({argv + 1, argv + argc});
  char* line = nullptr;
  size_t capacity = 0;
  while (getline(&line, &capacity, stdin) > 0) {
    for (const std::string& output : node->step(line)) {
      std::fprintf(protocol, "%s\n", output.c_str());
    }
    std::fflush(protocol);
  }
}
