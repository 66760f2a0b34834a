// raftcheck tests a Raft of the reader's own design; docs/reference/raftcheck.rst is its
// manual.
//
//   core/      generates, checks and shrinks runs, without threads, a clock or I/O
//   driver/    the command line, processes, threads and files
//   golab/     the Go code of --go-lab
//   page/      the page that plays a failure
//   starters/  the folders that --new writes
//   tests/     nodes for the tests in tools/book/tests/raftcheck
#include "raftcheck/driver/program.hpp"

int main(int argc, char** argv) {
  return raftcheck::runProgram(argc, argv);
}
