// linearizable: checks a recorded history of client operations.
//
//   linearizable FILE    prints "linearizable", or a violating key with exit status 1
//
// Each line of FILE is one operation: the request time, the response time or -, put or
// get, the key, and the value or -.
//
//   17 29 put colour blue
//   21 35 get colour -
#include <cstdio>
#include <fstream>
#include <sstream>

#include "rafttest/linearizable.hpp"

namespace {

using rafttest::Operation;

std::optional<Operation> operationIn(const std::string& line) {
  std::istringstream in(line);
  Operation operation;
  std::string end, what, value;
  if (!(in >> operation.call >> end >> what >> operation.key >> value)) return {};
  if (end != "-" && !(std::istringstream(end) >> operation.end)) return {};
  if (what != "put" && what != "get") return {};
  operation.isWrite = what == "put";
  if (value != "-") operation.value = value;
  return operation;
}

int fail(const char* file, std::size_t line, const char* what) {
  std::fprintf(stderr, "%s:%zu: %s\n", file, line, what);
  return 2;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fputs("use: linearizable FILE\n", stderr);
    return 2;
  }
  std::ifstream file(argv[1]);
  if (!file) return fail(argv[1], 0, "can't be read — name a file with a history");
  std::vector<Operation> history;
  for (std::string line; std::getline(file, line);) {
    const auto operation = operationIn(line);
    if (!operation) {
      return fail(argv[1], history.size() + 1,
                  "not a request — write CALL END put|get KEY VALUE");
    }
    history.push_back(*operation);
  }
  const auto key = findContradiction(history);
  std::printf("%s%s\n", key ? "no order explains " : "linearizable",
              key ? key->c_str() : "");
  return key ? 1 : 0;
}
