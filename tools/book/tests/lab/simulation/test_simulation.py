"""Tests the seed ranges, totals and traces of `./book simulate`."""

import re
import subprocess

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.simulation import runs
from book.lab.simulation.totals import Totals


def test_seeds_are_one_or_a_range():
    assert list(runs.seeds("7")) == [7]
    assert list(runs.seeds("2..4")) == [2, 3, 4]
    for invalid in ("", "x", "4..2", "0", "1-3", str(2**63)):
        with pytest.raises(Refusal):
            runs.seeds(invalid)


def test_slices_cover_the_range_once():
    wanted = range(3, 1003)
    assert [seed for part in runs.slices(wanted) for seed in part] == list(wanted)


def test_totals_add_up_and_name_the_lowest_failure(tmp_path):
    one = '{"seeds": 2, "events": 9, "committed": 3, "sights": {"a": 1, "b": 0}}'
    two = '{"seeds": 1, "sights": {"a": 0, "b": 0}, "failed": 12, "complaint": "CW: x"}'
    three = '{"seeds": 1, "sights": {"a": 0, "b": 0}, "failed": 8, "complaint": "ES: y"}'
    totals = Totals()
    for line in (one, two, three):
        totals.add(Totals.read(line))
    assert (totals.seeds, totals.events, totals.failed) == (4, 9, 8)
    assert totals.complaint == "ES: y"
    assert totals.never_seen() == ["b"]
    assert Totals.read(totals.write()) == totals


def test_no_batch_starts_after_a_failure(tmp_path):
    program = tmp_path / "simulate"
    program.write_text(
        "#!/bin/sh\necho x >> calls\n"
        'echo "{\\"seeds\\": 1, \\"failed\\": $1, \\"complaint\\": \\"ES: z\\"}"\n'.replace(
            "calls", str(tmp_path / "calls")
        )
    )
    program.chmod(0o755)
    totals = runs.run_seeds(program, range(1, 10_001), 10, 1)
    assert totals.failed == 1
    assert (tmp_path / "calls").read_text().count("x") < 10


def test_an_invalid_line_of_totals_is_rejected(tmp_path):
    file = tmp_path / "all.json"
    file.write_text("{oops\n")
    with pytest.raises(Refusal, match="not a valid total"):
        runs.add_up(file)


def test_a_trace_needs_exactly_one_seed(tmp_path):
    with pytest.raises(Refusal, match="one seed"):
        runs.trace(range(1, 3), 10, tmp_path / "trace.ndjson")


def test_a_trace_keeps_what_was_written_when_the_core_stops(tmp_path, monkeypatch):
    program = tmp_path / "simulate"
    program.write_text("#!/bin/sh\necho '{\"ts\": 1}'\necho an invariant >&2\nexit 134\n")
    program.chmod(0o755)
    monkeypatch.setattr(runs, "program", lambda progress=None: program)
    file = tmp_path / "trace.ndjson"
    with pytest.raises(Refusal, match="after 1 lines"):
        runs.trace(range(7, 8), 10, file)
    assert file.read_text() == '{"ts": 1}\n'


def test_each_nightly_run_uses_new_seeds():
    text = (ROOT / ".github" / "workflows" / "simulate.yml").read_text()
    (formula,) = re.findall(r"first=.*", text)

    def first(night, part):
        line = formula.replace("${{ github.run_number }}", str(night))
        line = line.replace("${{ matrix.part }}", str(part)) + "; echo $first"
        return int(subprocess.check_output(["bash", "-c", line]))

    firsts = [first(night, part) for night in (1, 2) for part in range(8)]
    assert firsts == list(range(firsts[0], firsts[0] + 16_000_000, 1_000_000))
