// linearizable: checks a recorded history of client operations.
//
//   linearizable FILE...    prints "linearizable" for each file, or a violating key with
//                           exit status 1
//
// Each line of FILE is one operation: the request time, the response time or -, the kind,
// the key, and the value or -. The kind `cas` has the expected value before the new one,
// and `failed-cas`, which found another value, has only the expected value.
//
//   17 29 put colour blue
//   21 35 get colour -
//   30 41 cas colour blue red
//   42 47 failed-cas colour blue
#include <algorithm>
#include <cstdio>
#include <fstream>
#include <sstream>
#include <utility>

#include "rafttest/linearizable.hpp"

namespace {

using rafttest::Operation;

std::optional<Operation> operationIn(const std::string& line) {
  std::istringstream in(line);
  Operation operation;
  std::string end, what, value;
  if (!(in >> operation.call >> end >> what >> operation.key >> value)) return {};
  if (end != "-" && !(std::istringstream(end) >> operation.end)) return {};
  operation.isWrite = what == "put" || what == "cas";
  if (!operation.isWrite && what != "get" && what != "failed-cas") return {};
  if (what.ends_with("cas")) {
    operation.from = std::exchange(value, "-");
    if (operation.from == "-" || (operation.isWrite && !(in >> value))) return {};
  }
  if (value != "-") operation.value = value;
  return operation;
}

int fail(const char* file, std::size_t line, const char* what) {
  std::fprintf(stderr, "%s:%zu: %s\n", file, line, what);
  return 2;
}

int check(const char* path) {
  std::ifstream file(path);
  if (!file) return fail(path, 0, "can't be read — name a file with a history");
  std::vector<Operation> history;
  for (std::string line; std::getline(file, line);) {
    const auto operation = operationIn(line);
    if (!operation) {
      return fail(path, history.size() + 1,
                  "not a request — write CALL END put|get|failed-cas KEY VALUE, or "
                  "CALL END cas KEY FROM TO");
    }
    history.push_back(*operation);
  }
  const auto key = findContradiction(history);
  std::printf("%s%s\n", key ? "no order explains " : "linearizable",
              key ? key->c_str() : "");
  return key ? 1 : 0;
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) {
    std::fputs("use: linearizable FILE...\n", stderr);
    return 2;
  }
  int status = 0;
  for (int i = 1; i < argc; ++i) status = std::max(status, check(argv[i]));
  return status;
}
