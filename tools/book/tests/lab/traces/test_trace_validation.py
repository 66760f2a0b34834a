"""Trace validation without Java or Go: reading traces, interpreting TLC, and pinning its jar."""

import json
import re
from pathlib import Path

import pytest

from book.common import process
from book.common.refusal import Refusal
from book.cpp import planted
from book.lab.traces import bugs, command, downloads, explanation, programs, tlc, trace
from weave.digests import digest

EVENT = {
    "name": "Commit",
    "nid": "1",
    "role": "StateLeader",
    "log": 12,
    "state": {"term": 1, "vote": "1", "commit": 12},
    "conf": [["1", "2"], []],
}
ACK = {"type": "MsgAppResp", "from": "2", "to": "1", "reject": False, "term": 1, "index": 12}
ACK |= {"entries": 0, "logTerm": 0, "commit": 0}
RECEIVE = {"name": "ReceiveAppendEntriesResponse", "msg": ACK}
VIOLATION = "Error: Invariant LogInv is violated."


def line(**changes):
    return json.dumps({"tag": "trace", "event": EVENT | changes})


def states(*positions, commit=12, has_message="TRUE"):
    node = rf"<<\"1\", 1, \"StateLeader\", \"1\", 12, {commit}, {{\"2\", \"1\"}}>>"
    return [rf'"<<\"state\", {at}, {{{node}}}, {has_message}, {{11}}>>"' for at in positions]


def result(reports, code=0, timed_out=False, length=2):
    return tlc.result_of(process.Done(code, "\n".join(reports), 1.0, timed_out), reports, length)


def test_a_trace_is_accepted_only_beyond_its_last_line():
    assert result([*states(1, 2, 2, 3), tlc.FINISHED]).rejected is None
    assert result([*states(1, 2, 2), tlc.FINISHED]).rejected == 1
    assert result([*states(1), tlc.FINISHED]).rejected == 0


@pytest.mark.parametrize(("positions", "index"), [((1,), 0), ((1, 2, 2), 1), ((1, 2, 3), 1)])
def test_a_violated_invariant_rejects_the_line_of_the_last_step(positions, index):
    found = result([*states(*positions), VIOLATION], code=12)
    assert (found.rejected, found.violated) == (index, "LogInv")


@pytest.mark.parametrize("positions", [(1, 2), (1, 2, 3)])
@pytest.mark.parametrize(
    ("ending", "code", "timed_out"),
    [
        ([], 0, False),
        ([], -9, False),
        ([tlc.FINISHED], 1, False),
        ([tlc.FINISHED], 0, True),
        ([VIOLATION], -9, False),
        (["Error: Java ran out of memory.", tlc.FINISHED], 0, False),
        (["Error: Evaluating invariant LogInv failed."], 12, False),
    ],
)
def test_a_crash_or_timeout_is_neither_acceptance_nor_rejection(positions, ending, code, timed_out):
    with pytest.raises(tlc.NoResult):
        result([*states(*positions), *ending], code, timed_out)


@pytest.mark.parametrize("positions", [(), (1, 3)])
def test_missing_states_are_no_result(positions):
    with pytest.raises(tlc.NoResult):
        result([*states(*positions), tlc.FINISHED])


@pytest.mark.parametrize(
    ("event", "expected", "reason"),
    [
        ({}, {"commit": 10}, "changes commit=10 to commit=12"),
        (RECEIVE, {"commit": 10}, "trace has commit=12, but the specification has commit=10"),
        (RECEIVE, {"has_message": "FALSE"}, "no such message .* acknowledged index 11"),
    ],
)
def test_a_rejection_names_the_line_of_the_file_and_the_reason(event, expected, reason):
    lines = trace.parse(f"starting\n{line()}\n12:00 {line(**event)}\n", "t")
    found = result([*states(1, 2, **expected), tlc.FINISHED])
    assert explanation.headline(lines, found).startswith(f"rejected at line 3, {lines[1].name} ")
    assert re.search(reason, explanation.reason(lines, found))


@pytest.mark.parametrize(
    "text",
    [
        line()[:-5],
        line(log="12"),
        line(log=2**31),
        line(nid='1"'),
        line(conf=[["1"]]),
        line(name="ReceiveRequestVoteRequest"),
        line(name="ChangeConf", prop={"cc": {"changes": [{}]}}),
    ],
)
def test_a_malformed_line_is_reported_with_its_number(text):
    with pytest.raises(Refusal, match="^t:2: not a valid trace line"):
        trace.parse(f"{line()}\n{text}", "t")


def test_an_empty_trace_is_not_accepted():
    with pytest.raises(Refusal, match="contains no line"):
        trace.parse('{"tag":"other"}\n', "t")


def test_the_command_exits_with_its_own_code_if_tlc_fails(monkeypatch, tmp_path):
    def crash(*_, **__):
        raise tlc.NoResult("crashed", "a stack trace")

    monkeypatch.setattr(tlc, "validate", crash)
    monkeypatch.setattr(command, "LOGS", tmp_path)
    with pytest.raises(Refusal) as raised:
        command.validate_all(None, {"t": lambda: trace.parse(line(), "t")}, 1, 1)
    assert raised.value.code == command.NO_RESULT
    assert [log.read_text() for log in tmp_path.iterdir()] == ["a stack trace"]


@pytest.mark.parametrize(("rejected", "why"), [(None, "rejected no trace"), (0, "without a plant")])
def test_a_validator_with_only_one_answer_fails_the_bug_test(monkeypatch, rejected, why):
    class Tracer:
        def __init__(self, log):
            self.trace_seed = lambda *_: trace.parse(line(**RECEIVE, log=log), "t")

    monkeypatch.setattr(tlc, "validate", lambda *_: tlc.Result(rejected, "LogInv"))
    with pytest.raises(Refusal, match=why):
        bugs.find(None, "a bug", Tracer(11), Tracer(12))


@pytest.mark.parametrize("served", [b"pinned", b"another"])
def test_only_the_pinned_jar_is_used(monkeypatch, tmp_path, served):
    def maven(_, cwd, **__):
        (Path(cwd) / "tlc.jar").write_bytes(served)
        return process.Done(0, "", 0.0)

    jar = tmp_path / "tlc.jar"
    jar.write_bytes(b"damaged")
    monkeypatch.setattr(downloads, "JAR", jar)
    monkeypatch.setattr(downloads, "SHA256", digest(b"pinned"))
    monkeypatch.setattr(downloads.shutil, "which", lambda name: name)
    monkeypatch.setattr(process, "run", maven)
    if served == b"pinned":
        assert downloads.pinned_jar().read_bytes() == served
        return
    with pytest.raises(Refusal, match="SHA-256") as raised:
        downloads.pinned_jar()
    assert not isinstance(raised.value, downloads.Unavailable), "the check must fail, not skip"


def test_every_bug_can_be_planted_in_one_file():
    catalogue = planted.catalogue(programs.BUGS)
    (file,) = {bug.file for bug in catalogue}
    source = (programs.ROOT / file).read_text("utf-8")
    assert [source.count(bug.line) for bug in catalogue] == [1, 1, 1]
