"""What a user gets from a pass and from a failure."""

import json
import os
import pty
import re
import subprocess
from typing import Any

from book.raftcheck import program


def test_a_pass_says_what_was_not_tested(raftcheck, tmp_path):
    done = raftcheck("--runs", 10, "--", *raftcheck.raft())
    assert (done.returncode, done.stderr) == (0, "")
    assert done.stdout.startswith("Passed: 10 runs") and "snapshots" in done.stdout
    assert list(tmp_path.iterdir()) == []


def test_the_result_does_not_depend_on_the_number_of_jobs(raftcheck, tmp_path):
    def result(jobs):
        done = raftcheck("--json", "--jobs", jobs, "--", *raftcheck.raft("double-votes"))
        assert done.returncode == 1
        files = {path.name: path.read_bytes() for path in (tmp_path / "raftcheck-out").iterdir()}
        return json.loads(done.stdout), files

    assert result(1) == result(3)


def test_a_failure_can_be_replayed_and_debugged(raftcheck, tmp_path):
    out = tmp_path / "my failures"
    out.mkdir()
    for name in ("n4-99.jsonl", "notes.txt"):
        (out / name).write_text("")
    done = raftcheck("--out", out.name, "--", *raftcheck.raft("local-reads"))
    assert (done.returncode, done.stderr) == (1, "")
    assert re.search(r"^ *1\. ", done.stdout, re.MULTILINE)
    assert (out / "notes.txt").exists() and not (out / "n4-99.jsonl").exists()

    [replay] = re.findall(r"^Replay: +(.*)", done.stdout, re.MULTILINE)
    again = raftcheck.shell(replay)
    assert (again.returncode, again.stdout) == (1, done.stdout)
    assert raftcheck.shell(replay.removesuffix(" local-reads")).returncode == 0

    [inputs] = re.findall(r"^Debug: .*'(.*)'", done.stdout, re.MULTILINE)
    alone = subprocess.run(
        raftcheck.raft("local-reads"),
        env=raftcheck.environment | {"RAFTCHECK_INPUT": str(tmp_path / inputs)},
        capture_output=True,
        check=True,
    )
    bodies = [json.loads(line)["body"] for line in alone.stdout.splitlines()]
    steps = len((tmp_path / inputs).read_text().splitlines())
    assert [body["type"] for body in bodies].count("done") == steps > 1


def test_a_schedule_saved_by_release_25c5b3bd_breaks_the_same_rule(raftcheck: Any) -> None:
    replay = ("--json", "--replay", program.SOURCE / "tests" / "schedule-25c5b3bd.json", "--")
    failure = json.loads(raftcheck(*replay, *raftcheck.raft("local-reads")).stdout)["failure"]
    assert (failure["rule"], failure["events"]) == ("linearizability", 10)
    assert raftcheck(*replay, *raftcheck.raft()).returncode == 0


def test_what_a_node_prints_stays_text_in_the_page(raftcheck, tmp_path):
    assert raftcheck.store("wrong-and-chatty").returncode == 1
    page = (tmp_path / "raftcheck-out" / "failure.html").read_text(encoding="utf-8")
    [data] = re.findall(r'<script[^>]*type="application/json"[^>]*>(.*?)</script>', page, re.DOTALL)
    assert "<" not in data
    trace = json.loads(data)
    printed = [event["text"] for event in trace["events"] if event["kind"] == "print"]
    assert printed and "--replay" in trace["failure"]["replay"]
    for text in printed:
        assert text.startswith("</script><img") and text.rstrip().endswith("the end")
        assert "bytes omitted" in text and len(text) < 5000


def test_a_terminal_shows_progress(raftcheck):
    raftcheck.environment["TERM"] = "xterm"
    screen, terminal = pty.openpty()
    words = ["--until", "store", "--runs", 1_000_000_000, "--", *raftcheck.node("none")]
    with raftcheck.start(*words, stderr=terminal) as running:
        os.close(terminal)
        shown = b""
        while b" of 1,000,000,000 runs" not in shown:
            shown += os.read(screen, 1000)
        running.terminate()
    os.close(screen)
    assert b"\n" not in shown


def test_ignoring_the_state_leaves_only_what_clients_observe(raftcheck):
    def failure(*options):
        done = raftcheck("--json", *options, "--", *raftcheck.raft("double-votes"))
        return json.loads(done.stdout)["failure"]["rule"]

    assert (failure(), failure("--ignore-state")) == ("election-safety", "linearizability")
    assert raftcheck("--ignore-state", "--until", "elections", "--", "true").returncode == 2


def test_fresh_starts_a_process_for_every_run(raftcheck, tmp_path):
    def starts(*options):
        node = ["sh", "-c", 'echo >> starts; exec "$@"', "sh", *raftcheck.raft()]
        done = raftcheck("--until", "store", "--runs", 8, "--jobs", 1, *options, "--", *node)
        assert done.returncode == 0
        count = len((tmp_path / "starts").read_text())
        (tmp_path / "starts").unlink()
        return count

    assert starts() < 8 <= starts("--fresh")


def test_orphans_outside_the_nodes_process_group_are_reaped(raftcheck, tmp_path):
    script = '(setsid true &); cat /proc/$PPID/task/*/children > children; exec "$@"'
    node = ["sh", "-c", script, "sh", *raftcheck.raft()]
    done = raftcheck("--until", "store", "--runs", 20, "--jobs", 1, "--fresh", "--", *node)
    assert done.returncode == 0 and 0 < len((tmp_path / "children").read_text().split()) < 15
