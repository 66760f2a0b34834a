"""Unusual layouts are graded, and a project that never ran is withheld with its cause."""

import csv
import json
import shutil

import pytest

from book.grading import batch, sandbox
from book.tests.project.design.generated_class import correct, edited, hand_in, inside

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
C = '#include <unistd.h>\nint main() { execlp("python3", "python3", "store", (char*)0); }\n'
RUST = 'fn main() { std::process::Command::new("python3").arg("store").status().unwrap(); }'
ENVIRONMENT = {
    "env/pyvenv.cfg": "home = /opt/homebrew/bin\n",
    "env/bin/activate": "export PATH=/Users/anna/env/bin\n",
    "env/lib/python3.13/site-packages/graphs/node.py": "",
    "env/lib/python3.13/site-packages/graphs/fast.c": "",
}
CMAKE = {
    "CMakeLists.txt": "project(kv C)\nadd_subdirectory(src)\nadd_subdirectory(tests)\n",
    "src/CMakeLists.txt": "add_executable(kv main.c)\n",
    "src/main.c": C,
    "tests/CMakeLists.txt": "add_executable(all_checks check.c)\n",
    "tests/check.c": "#include <a_test_library.h>\n",
    "cmake-build-debug/CMakeCache.txt": "",
}


def starting_with(line):
    return edited(PYTHON, "node.py", "import sys\n", f"import sys\n{line}\n")


def on_request(line):
    return edited(PYTHON, "glue.py", "node.on_request(", f"{line}; node.on_request(")


WITH_LIBRARY = starting_with("import graphs.node") | ENVIRONMENT
LAYOUTS = {
    "tarball": {"anna.tar.gz": inside("raft", PYTHON)},
    "canvas": {
        "anna_123_7001_node-2.py": PYTHON["node.py"],
        "anna_123_7002_glue.py": PYTHON["glue.py"],
    },
    "environment": {"anna": WITH_LIBRARY | {"Makefile": "test:\n\tpytest\n"}},
    "activated": {"anna": WITH_LIBRARY | {"run.sh": ". env/bin/activate\npython node.py\n"}},
    "cmake": {"anna": WRAPPED | CMAKE},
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
    "library": (starting_with("import graphs"), "No module named 'graphs'", "install it"),
    "log file": (starting_with("open('raft.log', 'w')"), "raft.log", "only to /tmp"),
    "banner": (starting_with("print('hello')"), "hello", "to standard error"),
    "silent exit": ({"node.py": ""}, "exited with status 0", "by hand"),
    "silent build": ({"run.sh": "", "build.sh": "exit 3"}, "status 3", "by hand"),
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


def graded(folder, uploads):
    """Returns the only student's points and feedback, and the rows of the review list."""
    course, out = folder / "course.toml", folder / "out"
    hand_in(folder, {"in": uploads, course.name: '[[exercise]]\nid = "project/store"\nseeds = 1\n'})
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


def test_a_crash_on_a_request_is_final_and_the_feedback_names_what_was_left_out(tmp_path):
    files = on_request("{}[1]") | {"old.o": "", "target/a": "", "run.log": "x" * 1_000_001}
    points, feedback, review = graded(tmp_path, {"anna": files})
    assert (points, review) == ("0", [])
    assert "The grader left out: old.o, run.log, target/" in feedback


def test_an_upload_that_cannot_be_read_has_a_row_and_is_counted(tmp_path, capsys):
    points, _, (row,) = graded(tmp_path, {"anna.rar": "Rar!"})
    assert points == "" and "anna.rar" in row["problem"]
    assert "Marks withheld: 1 of 1" in capsys.readouterr().out
