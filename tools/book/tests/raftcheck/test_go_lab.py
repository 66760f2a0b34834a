"""--go-lab, on the fixture in tools/raftcheck/tests/threaded and with the Go on the PATH."""

import json
import os
import re
import shlex
import shutil
from collections.abc import Iterator
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import pytest

from book.checks import raftcheck as checks
from book.checks.outcome import Context, Outcome
from book.common.paths import ROOT
from book.raftcheck import program

UNTESTED_GO = re.compile(r"raftcheck: warning: --go-lab is untested with .*\n")


class Lab:
    """A copy of the fixture, in the lab's layout."""

    def __init__(self, raftcheck: Any) -> None:
        self.raftcheck = raftcheck
        self.root: Path = raftcheck.folder / "my lab"
        self.source = self.root / "src"
        self.warnings: list[str] = []  # of the last test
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
        # These tests must also run with a Go that is newer than raftcheck.
        self.warnings = UNTESTED_GO.findall(done.stderr)
        done.stderr = UNTESTED_GO.sub("", done.stderr)
        return done

    def add(self, name: str, text: str) -> None:
        (self.source / "raft" / name).write_text(f"package raft\n{text}")

    def wrap_snapshots(self, imports: str, wrap: str, unwrap: str) -> None:
        """Saves and loads each snapshot, `b`, through these Go expressions."""
        self.replace("Image: disk.ReadSnapshot()", "Image: unwrap(disk.ReadSnapshot())")
        self.replace("Save(state, m.Image)", "Save(state, wrap(m.Image))")
        self.add(
            "wrap.go",
            f"""import "{imports}"
            func wrap(b []byte) []byte {{ return {wrap} }}
            func unwrap(b []byte) []byte {{ return {unwrap} }}""",
        )

    def passes(self, *options: str, variation: str = "") -> str:
        done = self.test("--runs=5", *options, variation=variation)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    def refusal(self, *options: str) -> str:
        done = self.test(*options)
        assert (done.returncode, done.stdout, done.stderr.count("\n")) == (2, "", 1), done
        return done.stderr

    def unsupported(self, *options: str) -> str:
        line = self.refusal("--runs=5", *options)
        assert "a design that --go-lab does not support; " in line
        return line


def pretend_go(version: str, folder: Path) -> str:
    """Returns a PATH whose Go is the real one, but claims to be this version."""
    (folder / "go").write_text(
        f"""#!/bin/sh
        [ "$1" = version ] || exec {shlex.quote(shutil.which("go") or "")} "$@"
        echo go: downloading a toolchain >&2
        echo go version {version} linux/amd64"""
    )
    (folder / "go").chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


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
    assert "they need --until snapshots" in untested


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


def test_the_last_command_of_the_manual_checks_logs(lab: Lab) -> None:
    manual = (ROOT / "docs" / "reference" / "raftcheck-go-lab.rst").read_text()
    options = re.findall(r"--go-lab ~/6.5840(.*)#", manual)[-1].split()
    # Otherwise a late message that is older than the snapshot causes a panic first.
    lab.replace('variation == "late-message"', "theirs.end() >= max(m.Base, m.Commit)")
    done = lab.test(*options, "--runs=50", "--json")
    assert (done.returncode, json.loads(done.stdout)["failure"]["rule"]) == (1, "entries-kept")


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
    advice = json.loads((lab.raftcheck.folder / failure["trace"]).read_text())["failure"]["advice"]
    assert "load them in Make" in advice and not re.search("`|client|error 11", advice)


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
    [trace] = lab.raftcheck.folder.glob("*/trace.json")
    title = "Your node crashed" if variation == "panic" else "Your Raft hangs or misuses"
    assert json.loads(trace.read_text())["title"].startswith(title)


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
    assert not re.search("node crashed|code crashes|out of range", " ".join(done.stdout.split()))


def test_the_oldest_layout_needs_no_module_and_no_snapshots(lab: Lab) -> None:
    (lab.source / "go.mod").unlink()
    lab.replace("threaded/labrpc", "../labrpc")
    lab.replace("Save(", "SaveStateAndSnapshot(")
    lab.replace(") Snapshot(", ") Trim(")
    lab.replace("go func() {", "peer, end := peer, end; go func() {")
    assert "Long logs were not tested" in lab.passes()
    assert "use --until persistence" in lab.unsupported("--until=snapshots")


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


def test_make_may_have_options_and_the_persister_further_methods(lab: Lab) -> None:
    lab.replace("out chan ApplyMsg) *Member", "out chan ApplyMsg, _ ...func(*Member)) *Member")
    lab.replace("m.disk.Save(", "m.disk.Keep(")
    lab.add("keep.go", "func (p *Persister) Keep(a, b []byte) { p.parts = [2][]byte{a, b} }")
    lab.passes("--runs=9")


def test_a_saved_snapshot_may_have_a_header_and_a_trailer(lab: Lab) -> None:
    lab.wrap_snapshots("bytes", '[]byte("<<" + string(b) + ">>")', 'bytes.Trim(b, "<>")')
    # The service must find the snapshot, because the Raft does not send it after a restart.
    lab.replace("go m.deliver", "m.Commit = m.Base; go m.deliver")
    lab.passes("--until=snapshots", "--runs=9")


def test_a_snapshot_may_be_saved_as_a_part_of_the_state(lab: Lab) -> None:
    lab.replace('[]byte  `json:"-"`', "[]byte")
    lab.replace("Save(state, m.Image)", "Save(state, nil)")
    lab.passes("--until=snapshots", "--runs=9")


def test_an_encoded_snapshot_is_unsupported_and_the_remedy_works(lab: Lab) -> None:
    decode = "func() []byte { b, _ = hex.AppendDecode(nil, b[min(1, len(b)):]); return b }()"
    lab.wrap_snapshots("encoding/hex", "hex.AppendEncode([]byte{1}, b)", decode)
    assert "use --until persistence" in lab.unsupported()
    lab.passes("--until=persistence")


def test_wrapped_commands_are_unsupported_and_the_remedy_works(lab: Lab) -> None:
    lab.replace("text.(string)}", "[]byte(text.(string)), nil}")
    lab.replace("Command: m.Log[last-m.Base].Text", "Command: textOf(m.Log[last-m.Base])")
    lab.replace("Text any", "Text []byte; Note any")
    lab.add("text.go", "func textOf(entry Entry) string { return string(entry.Text) }")
    assert "use --ignore-state" in lab.unsupported()
    lab.passes("--ignore-state")


@pytest.mark.parametrize(
    ("edits", "expected"),
    [
        ({"Snapshot: m.Image": "Snapshot: append([]byte{1}, m.Image...)"}, "wraps the snapshots"),
        ({"m.peers[peer] = end": "copied := *end; m.peers[peer] = &copied"}, "copy of a ClientEnd"),
        (
            {"(theirs, reply *State) {": "(sent any, reply *State) { theirs := sent.(*State)"},
            "arguments of Exchange as an interface",
        ),
        ({"parts [2][]byte": "parts *[2][]byte", "p.parts =": "*p.parts ="}, "zero value"),
        (
            {
                "CommandIndex, SnapshotIndex,": "CommandIndex float64; SnapshotIndex,",
                "CommandIndex: last": "CommandIndex: float64(last)",
            },
            "a type or value that raftcheck cannot handle",
        ),
    ],
)
def test_an_unsupported_design_is_not_called_a_bug(
    lab: Lab, edits: dict[str, str], expected: str
) -> None:
    for old, new in edits.items():
        lab.replace(old, new)
    assert expected in lab.unsupported("--runs=20")


def test_code_that_builds_only_without_our_edits_is_not_blamed(lab: Lab) -> None:
    lab.add("clash.go", "var RaftcheckCandidate int")
    done = lab.test()
    assert done.returncode == 2 and "builds, but --go-lab does not support" in done.stderr, done


def test_a_go_mod_that_needs_a_newer_go_gets_its_remedy(lab: Lab) -> None:
    (lab.source / "go.mod").write_text("module threaded\ngo 1.99\n")
    assert lab.refusal().endswith("; set GOTOOLCHAIN=go1.99.0\n")


def test_a_wrong_directory_or_option_gets_one_line(lab: Lab) -> None:
    assert "omit ./node" in lab.refusal("--", "./node")
    assert "choose elections" in lab.refusal("--until=store")
    shutil.rmtree(lab.source)
    assert "contains src/raft1 or src/raft" in lab.refusal()
    lab.root.rmdir()
    assert "is not a directory" in lab.refusal()


@pytest.mark.parametrize("version", ["go1.19.8", "go1.22.2", "not found"])
def test_an_unsupported_go_gets_one_line(lab: Lab, tmp_path: Path, version: str) -> None:
    path = str(tmp_path) if version == "not found" else pretend_go(version, tmp_path)
    lab.raftcheck.environment["PATH"] = path
    line = lab.refusal()
    assert version in line and "first on the PATH" in line and "GOTOOLCHAIN=" in line


@pytest.mark.parametrize(("version", "warnings"), [("go1.27.0", 0), ("go1.100rc1", 1)])
def test_only_a_go_after_the_tested_ones_gets_a_warning(
    lab: Lab, tmp_path: Path, version: str, warnings: int
) -> None:
    lab.raftcheck.environment["PATH"] = pretend_go(version, tmp_path)
    lab.passes("--until=elections", "--runs=1")
    assert len(lab.warnings) == warnings


@pytest.mark.parametrize(("version", "passed"), [("go1.22.2", 0), ("go1.100.0", 7)])
def test_the_check_is_skipped_only_for_an_old_go(
    built: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, version: str, passed: int
) -> None:
    monkeypatch.setenv("PATH", pretend_go(version, tmp_path))
    monkeypatch.setattr(program, "build", lambda: built)
    monkeypatch.setattr(checks.python_tests, "raftcheck_tests", lambda *_: Outcome(passed=7))
    outcome = checks.go_lab(Context())
    assert (outcome.passed, bool(outcome.skipped)) == (passed, not passed)
