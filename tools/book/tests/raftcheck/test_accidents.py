"""A beginner's accident gets exit status 2, and one line with its cause."""

import json
import sys

import pytest


def first_line(done):
    """Returns the diagnosis, which only what the node printed may follow."""
    assert done.returncode == 2, done
    diagnosis, *rest = done.stderr.splitlines()
    assert diagnosis.startswith("raftcheck: ")
    assert rest[:1] in ([], ["Its standard error ended with:"])
    assert all(line.startswith("  | ") for line in rest[1:])
    assert len(done.stderr) < 8000
    assert (done.stdout + done.stderr).replace("\n", "").isprintable()
    return diagnosis


@pytest.mark.parametrize(
    "accident, words",
    [
        ("debug-output", ["got a request", "standard error"]),
        ("invalid-json", ["JSON", "{'src'"]),
        ("exception", ["n0 exited with status 1"]),
        ("segfault", ["signal 11 (Segmentation fault)"]),
        ("exit", ["exited with status 0", "keep reading"]),
        ("exit-with-child", ["exited with status 3"]),
        ("close-output", ["closed its standard output"]),
        ("endless-lines", ["more than 10", "lines", "endless loop"]),
        ("endless-line", ["a line of more than 4"]),
        ("endless-errors", ["16 MiB to standard error"]),
        ("unseeded", ["nonce", "`seed`"]),
        ("incomplete-reset", ["reset"]),
    ],
)
def test_the_accident_is_named(raftcheck, accident, words):
    diagnosis = first_line(raftcheck.store(accident))
    assert [word for word in words if word not in diagnosis] == [], diagnosis


@pytest.mark.parametrize(
    "accident, words",
    [
        ("hang", "did not finish a step within 2 s; look for an endless loop"),
        ("no-flush", "wrote only when its input ended; flush standard output"),
        ("no-newline", "end every message with a newline"),
        ("no-done", "without writing `done`"),
    ],
)
def test_the_causes_of_silence_are_told_apart(raftcheck, accident, words):
    assert words in first_line(raftcheck.store(accident, "--timeout", 2))


def test_a_node_has_a_memory_limit(raftcheck):
    assert "MB of memory" in first_line(raftcheck.store("hoard", "--jobs", 1, "--timeout", 60))


def test_an_exception_shows_the_nodes_last_output_and_is_shrunk(raftcheck):
    done = raftcheck.store("exception", "--json")
    assert "  | last words </script>" in done.stderr
    assert done.stderr.endswith("  | KeyError: 'voted_for'\n")
    result = json.loads(done.stdout)
    assert (result["result"], result["failure"]["events"]) == ("error", 1)
    assert raftcheck.shell(result["failure"]["replay"]).stderr == done.stderr


def test_a_crash_is_called_a_crash_and_its_story_is_told(raftcheck, tmp_path):
    done = raftcheck.store("exception")
    assert done.returncode == 2 and done.stdout.startswith("Your node crashed.")
    assert "\n  1. c1 sends" in done.stdout and "Your code crashes in this step." in done.stdout
    trace = json.loads((tmp_path / "raftcheck-out" / "trace.json").read_text())
    assert (trace["title"], trace["failure"]["rule"]) == ("Your node crashed", "protocol")


def test_pythons_hashes_are_the_same_in_every_process(raftcheck):
    raftcheck.environment.pop("PYTHONHASHSEED", None)
    assert raftcheck.store("hashes").returncode == 0


def test_crlf_and_a_byte_order_mark_are_accepted(raftcheck):
    assert raftcheck.store("windows").returncode == 0


@pytest.mark.parametrize(
    "command, words",
    [
        ("./missing", "./missing does not exist"),
        ("./plain.py", "./plain.py is not executable; run chmod +x"),
        ("plain.py", "is not on the PATH; write ./plain.py"),
        ("./crlf.py", "save the file without CRLF line ends"),
        ("python3 plain.py", "without quotes"),
    ],
)
def test_a_command_that_cannot_start(raftcheck, tmp_path, command, words):
    (tmp_path / "plain.py").write_text("")
    (tmp_path / "crlf.py").write_bytes(f"#!{sys.executable}\r\n".encode())
    (tmp_path / "crlf.py").chmod(0o755)
    done = raftcheck("--", command)
    assert words in first_line(done)
    assert (len(done.stderr.splitlines()), done.stdout) == (1, "")
    assert not (tmp_path / "raftcheck-out").exists()


@pytest.mark.parametrize(
    "arguments, words",
    [
        ([], "name the command that starts your node"),
        (["--runs", "many", "--", "true"], "--runs must be a whole number"),
        (["--out", "file/below", "--", "true"], "file is not a directory"),
        (["--replay", "missing.json", "--", "true"], "cannot read missing.json"),
        (["--replay", "file", "--", "true"], "cannot replay file"),
        (["--new", "cobol", "mine"], "choose cpp, python, go or java"),
        (["--new", "go", "file/below"], "cannot write file/below"),
    ],
)
def test_a_usage_error(raftcheck, tmp_path, arguments, words):
    (tmp_path / "file").write_text("no schedule")
    done = raftcheck(*arguments)
    assert words in first_line(done)
    assert len(done.stderr.splitlines()) == 1
