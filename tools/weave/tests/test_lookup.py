"""Tests which definition a name in the code refers to, and which names stay unresolved."""

import pytest

from weave.cpp import doxygen
from weave.cpp.lookup import Program
from weave.cpp.symbols import SymbolIndex
from weave.pages import definitions

HEADER = """
namespace lib {
struct Base {
  virtual int size() const = 0;
  int id() const { return 0; }
};
struct Log : public Base {
  int size() const override { return 1; }
  int find(int index) { return index; }
  int cut(int from) { return 1; }
  int cut(int from, int to, int step = 1) { return 2; }
  void put(int number) {}
  void put(char letter) {}
  void reset() {}
};
using Logs = std::map<int, Log>;
inline Log open() { return {}; }
inline void print(Log log) {}
inline int tick() { return 0; }
}  // namespace lib
"""
SOURCE = """#include "lib.hpp"
namespace app {
using lib::Log;
namespace old = lib;
int tick() { return 1; }
void print(int number) {}
struct Node {
  Log log_;
  lib::Logs logs_;
  lib::Base* base_;
  std::unique_ptr<Log> owned_;
  int step() { return 0; }
  int lib() { return 0; }
"""
TEST = """#include "lib.hpp"
namespace lib::test {
int tick() { return 2; }
TEST(Log, Opens) {
  open(); tick();
}
TEST_F(Fixture, Opens) {
  open();
}
}
"""
CASES = {  # a method's parameters and body, and the names that it uses
    "() { step(); tick(); }": "app::Node::step app::tick",
    "() { lib::tick(); old::tick(); ::tick(); std::tick(); }": "lib::tick lib::tick",
    '() { puts("tick()"); /* step() */ }': "",
    "() { log_.find(1); log_.id(); }": "lib::Log::find lib::Base::id",
    "() { base_->size(); this->log_.size(); }": "lib::Base::size lib::Log::size",
    "() { owned_.reset(); logs_.find(1); }": "",
    "() { owned_->reset(); logs_.find(1)->second.id(); }": "lib::Log::reset lib::Base::id",
    "() { for (auto& [key, log] : logs_) log.reset(); }": "lib::Log::reset",
    "() { auto log = lib::open(); log.reset(); }": "lib::open lib::Log::reset",
    "(Log& log) { { std::string log; log.find(1); } log.id(); }": "lib::Log lib::Base::id",
    "(Log& log) { each([](auto& log) { log.find(1); }); }": "lib::Log",
    "() { auto step = [] {}; step(); }": "",
    "() { run([step = 1] { step(); }); }": "",
    "() { auto [step, tick] = two(); step(); tick(); }": "",
    "() { Callback first, step; step(); }": "",
    "(std::function<void()> step, void (*tick)()) { step(); tick(); }": "",
    "() { if (1 > step() && tick()) return; }": "app::Node::step app::tick",
    "() { []<class Log>(Log& log) { log.reset(); }; }": "",
    "() { log_.put(1); }": "",
    "() { print(log_); }": "",
    "() { elsewhere(); }": "",
    '() { log_.cut(f(1, 2)); log_.cut("", 2); }': "lib::Log::cut lib::Log::cut",
}
FIRST_LINE = SOURCE.count("\n") + 1


@pytest.fixture(scope="module")
def program() -> Program:
    methods = "".join(f"  void case{number}{code}\n" for number, code in enumerate(CASES))
    tree = {
        "code/lib.hpp": HEADER,
        "code/app.cpp": SOURCE + methods + "};\n}\n",
        "code/other.cpp": "namespace app {\nvoid elsewhere() {}\n}\n",
    }
    return Program(tree | {"code/lib_test.cpp": TEST}, SymbolIndex("ONE", doxygen.symbols(tree)))


@pytest.mark.parametrize(("line", "code"), list(enumerate(CASES, FIRST_LINE)))
def test_a_name_is_resolved_only_if_it_is_certain(program: Program, line: int, code: str) -> None:
    found = program.file("code/app.cpp").names_on(line)
    assert [symbol.qualified for _, symbol in found] == CASES[code].split()


def test_the_number_of_arguments_chooses_an_overload(program: Program) -> None:
    found = program.file("code/app.cpp").names_on(FIRST_LINE + len(CASES) - 1)
    assert [definitions.of(program, symbol).signature for _, symbol in found] == [
        "int cut(int from)",
        "int cut(int from, int to, int step = 1)",
    ]


def test_a_helper_or_fixture_may_hide_a_name_in_a_test(program: Program) -> None:
    file = program.file("code/lib_test.cpp")
    found = [(line, symbol.name) for line in range(1, 10) for _, symbol in file.names_on(line)]
    assert found == [(5, "open")]


def test_an_entity_counts_as_one_column() -> None:
    assert definitions.with_links("f-&gt;<i>f</i>", {3: "<a>"}) == "f-&gt;<i><a>f</a></i>"
