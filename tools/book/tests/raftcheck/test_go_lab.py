"""--go-lab, on the fixture in tools/raftcheck/tests/threaded and with the Go on the PATH."""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest

from book.raftcheck import program


class Lab:
    """A copy of the fixture, in the lab's layout."""

    def __init__(self, raftcheck: Any) -> None:
        self.raftcheck = raftcheck
        self.root: Path = raftcheck.folder / "my lab"
        self.source = self.root / "src"
        shutil.copytree(program.SOURCE / "tests" / "threaded", self.source)

    def files(self) -> dict[Path, bytes | bool]:
        return {path: path.is_file() and path.read_bytes() for path in self.root.rglob("*")}

    def replace(self, old: str, new: str) -> None:
        paths = [path for path in self.root.rglob("*.go") if old in path.read_text()]
        assert paths
        for path in paths:
            path.write_text(path.read_text().replace(old, new))

    def test(self, *options: str, variation: str = "") -> CompletedProcess[str]:
        before = self.files()
        self.raftcheck.environment["VARIATION"] = variation
        done: CompletedProcess[str] = self.raftcheck("--go-lab", self.root.name, *options)
        assert self.files() == before
        return done

    def passes(self, *options: str, variation: str = "") -> str:
        done = self.test("--runs=5", *options, variation=variation)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def refusal(self, *options: str) -> str:
        done = self.test(*options)
        assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1), done
        return done.stderr


@pytest.fixture
def lab(raftcheck: Any, tmp_path: Path) -> Iterator[Lab]:
    temporary = tmp_path / "tmp"
    temporary.mkdir()
    raftcheck.environment["TMPDIR"] = str(temporary)
    yield Lab(raftcheck)
    assert list(temporary.iterdir()) == []


def test_a_correct_raft_passes_with_crashes_and_snapshots(lab: Lab) -> None:
    result = json.loads(lab.passes("--runs=40", "--json"))
    assert result["crashes"] > 0 and result["results"] > 1000
    untested = " ".join(result["untested"])
    assert "Races" in untested and "declare" not in untested


def test_a_failure_is_shrunk_readable_and_repeatable(lab: Lab) -> None:
    done = lab.test("--until=commit", "--json", variation="late-message")
    failure = json.loads(done.stdout)["failure"]
    assert (done.returncode, failure["rule"]) == (1, "entries-kept")
    assert failure["events"] <= 15
    story = " ".join(failure["story"])
    assert "becomes candidate" in story and "receives Exchange {Term:" in story
    assert "_value" not in story
    assert "campaigning in term" in (lab.raftcheck.folder / failure["page"]).read_text()
    trace = lab.raftcheck.folder / failure["trace"]
    first = trace.read_text()
    trace.unlink()
    replayed = lab.raftcheck.shell(failure["replay"])
    assert replayed.returncode == 1 and trace.read_text() == first
    [(node, inputs)] = re.findall(r"Debug: +run (\S+) with (\S+)", replayed.stdout)
    assert '"ExchangeReply"' in lab.raftcheck.shell(f"{node} < {inputs}").stdout


@pytest.mark.parametrize(
    ("variation", "milestone"),
    [
        ("global-generator", "elections"),
        ("no-saves", "replication"),
        ("locked-sleep", "commit"),
        ("locked-send", "persistence"),
    ],
)
def test_an_unfinished_raft_passes_its_milestone(lab: Lab, variation: str, milestone: str) -> None:
    lab.passes("--until", milestone, variation=variation)


@pytest.mark.parametrize("variation", ["no-saves", "two-saves"])
def test_a_crash_keeps_only_what_was_saved_before_it(lab: Lab, variation: str) -> None:
    failure = json.loads(lab.test("--json", variation=variation).stdout)["failure"]
    assert "restarts" in " ".join(failure["story"])


@pytest.mark.parametrize(
    ("variation", "expected"),
    [
        ("panic", r"panicked in misbehave \(hazards.go:\d+\), called by Start .*out of range"),
        ("busy-loop", r"is in a busy loop in misbehave \(hazards.go:\d+\).*time.Sleep"),
        ("busy-sending", r"is in a busy loop in .*misbehave"),
        ("locked-send", r"is deadlocked: Snapshot .*unlock(?s:.*)\(chan send\) in deliver"),
        ("locked-polling", r"is deadlocked: Start .*unlock(?s:.*)\(sleep\) in misbehave"),
    ],
)
def test_an_accident_is_named_with_its_place(lab: Lab, variation: str, expected: str) -> None:
    done = lab.test("--timeout=120", variation=variation)
    assert done.returncode == 2 and re.match(rf"raftcheck: n\d {expected}", done.stderr), done


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("CommandIndex: last", "CommandIndex: last + 1", "entry 2 on applyCh, where entry 1"),
        ("Save(state, m.Image)", "Save(state, m.Image); m.disk.Save(state, nil)", "erased its"),
        ("Member.Exchange", "Member.Exchang", "has no handler for the RPC Exchang;"),
        ("GetState", "getState", "does not have the lab's interface"),
        ("Call(", "Send(", "restore the lab's labrpc.go"),
        ("count++", "cont++", r"raft.go:\d+:\d+: undefined: cont\nraftcheck: .*fix the errors"),
    ],
)
def test_a_misuse_of_the_interface_is_named(lab: Lab, old: str, new: str, expected: str) -> None:
    lab.replace(old, new)
    done = lab.test()
    assert done.returncode == 2 and re.search(expected, done.stderr), done


def test_the_oldest_layout_needs_no_module_and_no_snapshots(lab: Lab) -> None:
    (lab.source / "go.mod").unlink()
    lab.replace("threaded/labrpc", "../labrpc")
    lab.replace("Save(", "SaveStateAndSnapshot(")
    lab.replace(") Snapshot(", ") Trim(")
    lab.replace("go func() {", "peer, end := peer, end; go func() {")
    assert "Long logs were not tested" in lab.passes()


def test_the_newest_layout_may_annotate_and_keep_an_unused_method(lab: Lab) -> None:
    raft = (lab.source / "raft").rename(lab.source / "raft1")
    (lab.source / "tester1").mkdir()
    (lab.source / "tester1" / "notes.go").write_text("package tester; func Annotate() { panic(0) }")
    (raft / "server.go").write_text(
        """package raft
        import "threaded/tester1"
        func init() { tester.Annotate(); _ = ApplyMsg{}.SnapshotValid }
        func (*Member) CondInstallSnapshot(int, int, []byte) bool { panic("asked") }"""
    )
    lab.passes("--seed=10", "--runs=1")  # a long log
    (raft / "server.go").rename(raft / "own.go")
    assert "panicked in CondInstallSnapshot" in lab.test().stderr


def test_an_rpc_may_carry_whatever_gob_carries(lab: Lab) -> None:
    lab.replace("Text any", "Text any; Count *uint; Set bool; hidden int; Rare map[int]time.Time")
    lab.replace("text.(string)}", "text, &seven, true, 1, rare(m.Term)}")
    lab.replace("m.observe(theirs.Term)", "m.observe(theirs.Term); verify(theirs.Log)")
    (lab.source / "raft" / "verify.go").write_text(
        """package raft
        import "time"
        var seven uint = 7
        func rare(term int) map[int]time.Time {
            return []map[int]time.Time{nil, {1: time.Unix(5, 0)}}[term%2]
        }
        func verify(log []Entry) {
            for _, e := range log {
                isWhole := e.Set && *e.Count == 7 && e.Rare[1].Equal(rare(e.Term)[1])
                if e.Text != nil && (!isWhole || e.hidden != 0) { panic(e) }
            }
        }"""
    )
    lab.passes()


def test_a_log_that_is_not_recognized_causes_no_accusation(lab: Lab) -> None:
    lab.replace("Log", "Journal")
    lab.passes()
    assert "use --until commit" in lab.refusal("--until=replication")


def test_a_wrong_directory_or_option_gets_one_line(lab: Lab) -> None:
    assert "omit ./node" in lab.refusal("--", "./node")
    assert "choose elections" in lab.refusal("--until=store")
    shutil.rmtree(lab.source)
    assert "contains src/raft1 or src/raft" in lab.refusal()
    lab.root.rmdir()
    assert "is not a directory" in lab.refusal()


@pytest.mark.parametrize("version", ["go1.19.8", "go1.27.0", "not found"])
def test_an_unsupported_go_gets_one_line(lab: Lab, tmp_path: Path, version: str) -> None:
    if version != "not found":
        (tmp_path / "go").write_text(f"#!/bin/sh\necho go version {version} linux/amd64\n")
        (tmp_path / "go").chmod(0o755)
    lab.raftcheck.environment["PATH"] = str(tmp_path)
    line = lab.refusal()
    assert version in line and "first on the PATH" in line
