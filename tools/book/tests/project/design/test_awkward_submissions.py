"""Unusual layouts are graded, and a failure that the grader may have caused is withheld."""

import csv
import json
import shutil

import pytest

from book.grading import batch, node_marks, sandbox
from book.tests.project.design.generated_class import correct, edited, hand_in, inside, starter

pytestmark = pytest.mark.skipif(
    not (shutil.which("go") and shutil.which("javac") and sandbox.find().uses_bubblewrap),
    reason="it needs Go, a JDK and a bubblewrap that works",
)

PYTHON = correct("python")
# The nodes in Go and Java elect no leader in a cluster of one, so they answer as followers.
GO = edited(correct("go"), "node.go", 'Reply{Type: "error", Code: 11}', "n.execute(request)")
JAVA = edited(
    correct("java"), "Node.java", 'Json.of("type", "error", "code", 11)', "execute(request)"
)
# The programs in C and Rust start the Python node, because they then compile in a moment.
WRAPPED = {"glue.py": PYTHON["glue.py"], "store": PYTHON["node.py"]}
OLD_CMAKE = "cmake_minimum_required(VERSION 2.8)\nproject(kv C)\n"
C = '#include <unistd.h>\nint main() { execlp("python3", "python3", "store", (char*)0); }\n'
RUST = 'fn main() { std::process::Command::new("python3").arg("store").status().unwrap(); }'
ENVIRONMENT = {
    "env/pyvenv.cfg": "home = /opt/homebrew/bin\n",
    "env/bin/activate": "export PATH=/Users/anna/env/bin\n",
    "env/lib/python3.13/site-packages/graphs/node.py": "",
    "env/lib/python3.13/site-packages/graphs/build/tree.py": "",
    "env/lib/python3.13/site-packages/graphs/fast.c": "",
}
CMAKE = {
    "CMakeLists.txt": OLD_CMAKE + "add_subdirectory(src)\nadd_subdirectory(tests)\n",
    "src/CMakeLists.txt": "add_executable(kv main.c)\n",
    "src/main.c": C,
    "tests/CMakeLists.txt": "add_executable(all_checks check.c)\n",
    "tests/check.c": "#include <a_test_library.h>\n",
    "cmake-build-debug/CMakeCache.txt": "",
}
OLD_MAKEFILE = {"Makefile": "raft: moved.c\n"}


def starting_with(line):
    return edited(PYTHON, "node.py", "import sys\n", f"import sys\n{line}\n")


def on_request(line):
    return edited(PYTHON, "glue.py", "node.on_request(", f"{line}; node.on_request(")


def catching(line: str, handler: str) -> dict[str, str]:
    lines = ["try:", f"    {line}", "except Exception as error:", f"    {handler}", "else: "]
    call = "node.on_request("
    return edited(starter("python"), "glue.py", call, ("\n" + " " * 16).join(lines) + call)


WRONG_ANSWER = "host.reply({**body, 'client': sender}, {'type': 'read_ok', 'value': -1})"
GO_REPLY = "n.host.Reply(request, n.execute(request))"
GO_WITH_OS = edited(GO, "node.go", "package main\n", 'package main\nimport "os"\n')
WITH_LIBRARY = starting_with("import graphs.node, graphs.build.tree") | ENVIRONMENT
LAYOUTS = {
    "tarball": {"anna.tar.gz": inside("raft", PYTHON)},
    "canvas": {
        "anna_123_7001_node-2.py": PYTHON["node.py"],
        "anna_123_7002_glue.py": PYTHON["glue.py"],
    },
    "environment": {"anna": WITH_LIBRARY | {"Makefile": "test:\n\tpytest\n"}},
    "activated": {"anna": WITH_LIBRARY | {"run.sh": ". env/bin/activate\npython node.py\n"}},
    "outer environment": {"anna": ENVIRONMENT, "anna/src": starting_with("import graphs.node")},
    "cmake": {"anna": WRAPPED | CMAKE},
    "cmake and old makefile": {"anna": WRAPPED | CMAKE | OLD_MAKEFILE},
    "ctest": {
        "anna": WRAPPED | {"main.c": C, "check.c": "int main() {}\n"},
        "anna/CMakeLists.txt": OLD_CMAKE + "add_executable(kv main.c)\n"
        "add_executable(check_kv check.c)\nadd_test(NAME all COMMAND check_kv)\n",
    },
    "build folder": {
        "anna": WRAPPED | {"a.c": C, "build/a.o": ""},
        "anna/Makefile": "all: raft\n\t./tests\nraft:\n\tcc a.c -o build/a\n\tcp build/a raft\n",
    },
    "go cmd": {
        "anna/go.mod": GO["go.mod"],
        "anna/cmd/kv": {"node.go": GO["node.go"], "glue.go": GO["glue.go"]},
        "anna/cmd/bench/main.go": "package main\nfunc main() {}\n",
    },
    "junit": {"anna/src": JAVA, "anna/test/LogTest.java": "import org.junit.Test;"},
    "cargo": {
        "anna": WRAPPED | {"src/main.rs": RUST},
        "anna/Cargo.toml": '[package]\nname = "kv"\nversion = "0.1.0"\n',
    },
}
# The files, a part of the problem, and a part of the remedy.
WITHHELD = {
    "syntax": (starting_with("future syntax"), "SyntaxError", "newer language"),
    "import": (starting_with("from typing import Future"), "has Python 3.", "newer language"),
    "later import": (on_request("os.future()"), "no attribute 'future'", "newer language"),
    "later keyword": (on_request("''.replace('', '', future=1)"), "keyword", "newer language"),
    "later exit": (on_request("sys.exit('I need jq')"), "I need jq", "another system"),
    "long stack": (on_request("sys.exit('panic: no jq' + '\\nf()' * 30)"), "no jq", "by hand"),
    "later signal": (on_request("os.abort()"), "status 134", "another system"),
    "later output": (on_request("os.write(1, b'no jq\\n')"), "no jq", "to standard error"),
    "library": (starting_with("import graphs"), "No module named 'graphs'", "install it"),
    "log file": (starting_with("open('raft.log', 'w')"), "raft.log", "only to /tmp"),
    "banner": (starting_with("print('hello')"), "hello", "to standard error"),
    "second version": (starter("python") | {"node (1).py": PYTHON["node.py"]}, "(1).py", "by hand"),
    "silent exit": ({"node.py": ""}, "exited with status 0", "by hand"),
    "silent build": ({"run.sh": "", "build.sh": "exit 3"}, "status 3", "by hand"),
    "go mistake": (GO_WITH_OS, '"os" imported and not used', "by hand"),
    "mistake and old makefile": (
        CMAKE | OLD_MAKEFILE | {"src/main.c": "int main() { return typo; }"},
        "typo",
        "by hand",
    ),
    "dropped": (
        inside("build", PYTHON) | {"run.sh": "python3 build/node.py"},
        "build/node.py",
        "left out build/",
    ),
    "letter case": (
        {"Makefile": "raft: raft.c", "raft.c": '#include "Field.h"', "field.h": ""},
        "Field.h: No such file",
        "rename field.h to Field.h",
    ),
}
# Failures that look like ordinary bugs, although the node passes on the student's computer.
AMBIGUOUS = {
    "variable": (on_request("os.environ['USER']"), "os.environ['USER']", "usually a bug"),
    "assertion": (on_request("assert os.access('.', os.W_OK)"), "assert os.", "usually a bug"),
    "nil": (
        edited(GO_WITH_OS, "node.go", GO_REPLY, f'f, _ := os.Create("a"); f.Name(); {GO_REPLY}'),
        'os.Create("a")',
        "usually a bug",
    ),
    "logged": (catching("open('a', 'w')", "print(error)"), "Read-only", "only to /tmp"),
    "logged at the start": (
        edited(
            catching("1 / 0", WRONG_ANSWER),
            "node.py",
            "from glue",
            "import os; os.system('jq9')\nfrom glue",
        ),
        "jq9: not found",
        "install it",
    ),
    "logged in own words": (catching("os.future()", "print('oh dear')"), "oh dear", "hides"),
    "swallowed": (catching("os.future()", "pass"), "except Exception", "hides"),
    "step without an end": (
        catching("import graphs", "print(error); continue"),
        "No module named 'graphs'",
        "idle machine",
    ),
}
FINAL = {
    "wrong answer": catching("1 / 0", f"print('sent', dict(type='error')); {WRONG_ANSWER}"),
    "no answer": edited(starter("python"), "node.py", "self.host.reply(", "print('catch up', "),
    "go starter": starter("go"),
}


def graded(folder, uploads, seed=1):
    """Returns the only student's points and feedback, and the rows of the review list."""
    course, out = folder / "course.toml", folder / "out"
    sheet = f'[[exercise]]\nid = "project/store"\nseeds = "{seed}..{seed}"\n'
    hand_in(folder, {"in": uploads, course.name: sheet})
    assert batch.run(folder / "in", [], course, out, 1)
    (row,), review = (
        list(csv.DictReader((out / name).read_text("utf-8-sig").splitlines()))
        for name in ("grades.csv", "review.csv")
    )
    (feedback,) = out.rglob("*.json")
    return row["points"], json.loads(feedback.read_text())["tests"][0]["output"], review


@pytest.mark.parametrize("name", LAYOUTS)
def test_a_usual_layout_is_graded_without_a_review(tmp_path, name):
    if name == "cargo" and not shutil.which("cargo"):
        pytest.skip("it needs Rust")
    points, feedback, review = graded(tmp_path, LAYOUTS[name])
    assert (points, review) == ("100", []), feedback


@pytest.mark.parametrize("name", WITHHELD)
def test_a_project_that_cannot_run_is_withheld_with_its_cause(tmp_path, name):
    files, problem, remedy = WITHHELD[name]
    points, _, (row,) = graded(tmp_path, {"anna": files})
    assert points == "" and problem in row["problem"] and remedy in row["what to do"]
    assert "provisional" not in row["what to do"]


@pytest.mark.parametrize("name", AMBIGUOUS)
def test_an_ambiguous_failure_is_withheld_with_its_evidence(tmp_path, monkeypatch, name):
    if name == "step without an end":
        monkeypatch.setattr(node_marks, "STEP_SECONDS", 5)
    files, problem, remedy = AMBIGUOUS[name]
    points, _, (row,) = graded(tmp_path, {"anna": files})
    assert (points, row["provisional points"]) == ("", "0")
    assert problem in row["problem"] and remedy in row["what to do"]


@pytest.mark.parametrize("name", FINAL)
def test_a_broken_rule_is_final_and_the_feedback_names_what_was_left_out(tmp_path, name):
    files = FINAL[name] | {"old.o": "", "target/a": "", "run.log": "x" * 1_000_001}
    points, feedback, review = graded(tmp_path, {"anna": files})
    assert (points, review) == ("0", [])
    assert "The grader left out: old.o, run.log, target/" in feedback


@pytest.mark.parametrize("seed", [8101, 8102, 8103])
def test_a_cas_that_changes_nothing_fails_even_with_one_seed(tmp_path, seed):
    files = on_request("body['to'] = body.get('from')")
    assert graded(tmp_path, {"anna": files}, seed)[0] == "0"


def test_an_upload_that_cannot_be_read_has_a_row_and_is_counted(tmp_path, capsys):
    points, _, (row,) = graded(tmp_path, {"anna.rar": "Rar!"})
    assert points == "" and "anna.rar" in row["problem"]
    assert "Marks withheld: 1 of 1" in capsys.readouterr().out
