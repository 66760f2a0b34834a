// The program that raftcheck starts once per node. Its arguments are features to declare.
#include <signal.h>
#include <unistd.h>

#include <cstdio>
#include <string>

#include "glue/protocol.hpp"

int main(int argc, char** argv) {
  // The protocol keeps the real standard output; what raft.cpp prints goes to stderr.
  std::FILE* protocol = fdopen(dup(STDOUT_FILENO), "w");
  dup2(STDERR_FILENO, STDOUT_FILENO);
  std::setvbuf(stdout, nullptr, _IONBF, 0);

  // To find the line of a crash, ./book check preloads a handler for SIGSEGV. A failed
  // assertion and a division by zero need the same handler.
  struct sigaction onCrash {};
  sigaction(SIGSEGV, nullptr, &onCrash);
  sigaction(SIGABRT, &onCrash, nullptr);
  sigaction(SIGFPE, &onCrash, nullptr);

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
