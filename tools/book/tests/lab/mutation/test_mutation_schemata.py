"""Mutants compiled behind the switch, and run in the sandbox."""

import socket
import subprocess

import pytest

from book.lab.mutation import schemata
from book.lab.mutation.execution import TIMEOUT, Case, Runner, has_sandbox

FILE = "code/wal/x.cpp"
SOURCE = """int early(int n) { return n + 1; }
int first = early(1);
int inChild(int n) { return n - 1; }
int unused(int n) { return n - 2; }
int f(int a, int b) {
  int r = 0;
  if (a + 1 < b && a != 0) r = 1; else r = 2;
  return r;
}
"""
MAIN = """#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>
int f(int, int), inChild(int);
extern int first;
int main() {
  if (fork() == 0) _exit(inChild(1));
  wait(nullptr);
  printf("%d: %d %d %d %d", first, f(1, 3), f(1, 2), f(0, 3), f(1, 1));
}
"""


def compile_in(tree, files):
    for name, text in files.items():
        (tree / name).parent.mkdir(parents=True, exist_ok=True)
        (tree / name).write_text(text)
    sources = [tree / name for name in files if name.endswith(".cpp")]
    command = ["g++", "-std=c++23", f"-I{tree}/code", *sources, "-o", tree / "program"]
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_each_nested_mutant_is_active_alone_and_every_reached_one_is_recorded(generate, tmp_path):
    mutants = generate(SOURCE)
    built = compile_in(tmp_path, schemata.with_mutants({FILE: SOURCE, "m.cpp": MAIN}, mutants))
    assert built.returncode == 0, built.stderr
    run, case = Runner(tmp_path, is_sandboxed=False), Case(tmp_path / "program", "")
    plain = run(case)
    assert plain.output == "2: 1 2 2 2"
    assert plain.reached == {m.number for m in mutants if m.function != "unused"}
    outputs = {m.mutated or m.original: run(case, m.number).output for m in mutants}
    assert outputs == {
        "n - 1": "0: 1 2 2 2",
        "n + 1": "2: 1 2 2 2",
        "n + 2": "2: 1 2 2 2",
        "!(a + 1 < b && a != 0)": "2: 2 1 1 1",
        "a + 1 < b || a != 0": "2: 1 1 1 1",
        "a + 1 <= b": "2: 1 1 2 2",
        "!(a + 1 < b)": "2: 2 1 2 1",
        "a - 1": "2: 1 1 2 1",
        "!(a != 0)": "2: 2 2 1 2",
        "r = 1;": "2: 0 2 2 2",
        "r = 2;": "2: 1 0 0 0",
    }


def test_a_compiler_error_is_traced_to_its_mutant(generate, tmp_path):
    text = "int f(int n) {\n  return n +\n    1;\n}\nlong g(int* a, int* b) { return a - b; }\n"
    mutants = generate(text)
    files = schemata.with_mutants({FILE: text}, mutants)
    errors = compile_in(tmp_path, {n: t for n, t in files.items() if "mutant.cpp" not in n}).stderr
    assert [m.mutated for m in schemata.culprits(errors, files, mutants)] == ["a + b"]


def script(tree, text):
    (tree / "program").write_text(f"#!/bin/bash\n{text}\n")
    (tree / "program").chmod(0o755)
    return Case(tree / "program", "")


def test_a_busy_loop_ends_at_the_cpu_limit(tmp_path):
    ran = Runner(tmp_path, is_sandboxed=False)(script(tmp_path, "while :; do :; done"), 1, 0)
    assert ran.outcome == TIMEOUT


def test_the_sandbox_protects_files_and_ports(tmp_path):
    if not has_sandbox():
        pytest.skip("bubblewrap cannot create a sandbox here")
    with socket.create_server(("127.0.0.1", 0)) as server:
        case = script(
            tmp_path,
            f"exec 2>/dev/null; touch own && echo scratch; touch {tmp_path}/new && echo wrote\n"
            f": >/dev/tcp/127.0.0.1/{server.getsockname()[1]} && echo connected",
        )
        assert Runner(tmp_path)(case, 1).output.split() == ["scratch"]
        outside = Runner(tmp_path, is_sandboxed=False)(case, 1)
        assert outside.output.split() == ["scratch", "wrote", "connected"]
