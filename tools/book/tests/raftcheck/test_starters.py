"""The starters build, fail their first milestone, and offer the same operations."""

import json
import os
import shutil
import subprocess

import pytest

from book.common.paths import ROOT
from book.raftcheck import program

FILES = {"cpp": "node.cpp", "python": "node.py", "go": "node.go", "java": "Node.java"}


def init(now, records):
    body = {"type": "init", "msg_id": 1, "node_id": "n1", "node_ids": ["n0", "n1", "n2"]}
    return ("tester", now, body | {"seed": 7, "records": records})


def started(now, starts):
    return [
        ("tester", {"type": "init_ok", "in_reply_to": 1, "features": ["persistence", "reset"]}),
        ("tester", {"type": "store", "key": "starts", "value": starts}),
        ("tester", {"type": "store", "key": "obsolete"}),
        ("tester", {"type": "sync"}),
        done(now, starts, wake=now + 5),
    ]


def done(now, starts, **wake):
    state = {"role": "n1", "term": now, "log": [starts], "commit": 0}
    return ("tester", {"type": "done", "state": state, **wake})


# The inputs of tools/raftcheck/tests/probe.*, each with its outputs.
STEPS = [
    (init(0, {}), started(0, 1)),
    (
        ("tester", 12, {"type": "tick"}),
        [("n0", {"type": "c"}), ("n0", {"type": "a"}), done(12, 1, wake=42)],
    ),
    (
        ("c3", 13, {"type": "cas", "msg_id": 9, "key": 0, "from": 4, "to": 4}),
        [("c3", {"type": "read_ok", "in_reply_to": 9, "value": 0}), done(13, 1, wake=42)],
    ),
    (("n2", 14, {"type": "init"}), [("n2", {"type": "init"}), done(14, 1)]),
    (init(20, {"starts": 6}), started(20, 7)),
]


@pytest.mark.parametrize("language", FILES)
def test_a_starter_fails_its_first_milestone_and_its_glue_works(raftcheck, tmp_path, language):
    if language == "go" and not shutil.which("go"):
        pytest.skip("Go is not installed")
    if language == "java" and not shutil.which("javac"):
        pytest.skip("no JDK is installed")
    folder = tmp_path / "my raft"
    written = raftcheck("--new", language, folder.name)
    test = written.stdout.splitlines()[-1].strip()
    assert test in (folder / "README.md").read_text()
    del raftcheck.environment["PYTHONPATH"]
    # Optimising nlohmann-json would take most of this test's time.
    raftcheck.environment["MAKEFLAGS"] = "CXXFLAGS=-std=c++23"
    failed = raftcheck.shell(test, folder)
    assert failed.returncode == 1 and "Watch:" in failed.stdout, failed

    node = folder / FILES[language]
    shutil.copy(program.SOURCE / "tests" / f"probe{node.suffix}", node)
    lines = [{"src": src, "dest": "n1", "now": now, "body": body} for (src, now, body), _ in STEPS]
    (folder / "input").write_text("".join(json.dumps(line) + "\n" for line in lines))
    build, run = test.rpartition("&&")[0], test.rpartition(" -- ")[2]
    assert raftcheck.shell(build, folder).returncode == 0
    probed = raftcheck.shell(f"{run} < input", folder)
    assert (probed.returncode, probed.stderr) == (0, "timer c\ntimer a\n")
    outputs = [
        (line["dest"], {key: value for key, value in line["body"].items() if value is not None})
        for line in map(json.loads, probed.stdout.splitlines())
    ]
    assert outputs == [output for _, step in STEPS for output in step]


@pytest.mark.skipif(not shutil.which("go"), reason="Go is not installed")
def test_go_run_works_and_leaves_no_temporary_files(raftcheck, tmp_path):
    raftcheck("--new", "go", ".")
    assert raftcheck.shell("go build").returncode == 0  # compiles the standard library
    (tmp_path / "tmp").mkdir()
    raftcheck.environment["GOTMPDIR"] = str(tmp_path / "tmp")
    assert raftcheck("--until", "store", "--timeout", 120, "--", "go", "run", ".").returncode == 1
    assert list((tmp_path / "tmp").iterdir()) == []


def test_no_file_is_overwritten(raftcheck, tmp_path):
    (tmp_path / "node.py").write_text("mine")
    refused = raftcheck("--new", "python", ".")
    assert refused.returncode == 2 and "node.py already exists" in refused.stderr
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"node.py": "mine"}


def test_the_book_command_works_from_any_directory(raftcheck, tmp_path):
    def book(*words):
        command = [ROOT / "book", "raftcheck", *words]
        environment = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
        return subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True
        )

    assert book("--help").stdout == raftcheck("--help").stdout
    assert book("--new", "python", ".").returncode == 0
    node = ["sh", "-c", 'test -z "$PYTHONPATH" && python3 node.py']
    tested = book("--json", "--until=store", "--", *node)
    assert tested.returncode == 1
    replay = json.loads(tested.stdout)["failure"]["replay"]
    replayed = raftcheck.shell(f"unset PYTHONPATH; {replay}")
    assert replayed.returncode == 1 and "Read:    file://" in replayed.stdout
    assert book("--runs").returncode == 2
