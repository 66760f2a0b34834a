"""What GitHub's workflows require of the checks before the book is published."""

import re

import pytest

from book.checks import display, registry, selection, workflows
from book.checks.outcome import Depth, Outcome
from book.common import process
from book.common.paths import ROOT

FORBID_SKIPS = ROOT / ".ci" / "forbid-skips"


def test_the_workflow_names_existing_checks_and_their_prerequisites() -> None:
    checks = registry.checks()
    workflow = (ROOT / ".github" / "workflows" / "book.yml").read_text(encoding="utf-8")
    names = set(selection.by_name(checks, re.findall(r"--only (\S+)", workflow)).reasons)
    assert {"exercises-log", "outputs-log", "breaks-log", "grading"} <= names
    assert {"asan", "tsan", "simulation", "power-cuts"} <= names
    assert {"prompt-terminal", "prompt-etcdctl", "etcd-stack", "etcd-recovery"} <= names
    assert {"listings", "webkit", "commands"} <= names
    # The job `test` begins with .ci/run, and the checks of a chapter build their stage themselves.
    in_ci = {c.name for c in checks if c.depth != Depth.ALL}
    assert "prompt-sessions" in in_ci
    for job, earlier in zip(workflow.split("\n  long-checks:\n"), (in_ci, set()), strict=True):
        own = set(selection.by_name(checks, re.findall(r"--only (\S+)", job)).reasons)
        assert all(set(c.needs) <= own | earlier for c in checks if c.name in own and not c.chapter)


def test_publishing_by_hand_is_one_unprivileged_job_and_a_push_waits_for_the_tests() -> None:
    [job] = workflows.jobs("publish.yml")
    text = (workflows.FOLDER / "publish.yml").read_text(encoding="utf-8")
    assert "workflow_dispatch" in text and not re.search("--privileged|needs:", text)
    assert job.env["BOOK_ETCD_SOURCE"] == "required" and job.selections == ["--only published"]
    book = (workflows.FOLDER / "book.yml").read_text(encoding="utf-8")
    assert re.search(r"needs: \[test, long-checks]\n.*\n +uses: \S+/publish.yml", book)


@pytest.mark.parametrize(
    ("outcomes", "passes"),
    [
        ({"grading": Outcome(3)}, True),
        ({"asan": Outcome(3, skipped_tests=("no IPv6",))}, True),
        ({"grading": Outcome(3, skipped_tests=("no sandbox",))}, False),
        ({"conformance": Outcome(skipped="no Go")}, False),
        (dict.fromkeys(("glance", "failure-page"), Outcome(skipped="no browser")), False),
    ],
)
def test_a_skipped_check_fails_the_job(outcomes: dict[str, Outcome], passes: bool) -> None:
    summary = "\n".join(display.skip_lines(outcomes))
    assert process.run([FORBID_SKIPS, "echo", summary]).ok == passes


def test_a_failed_command_fails_the_job() -> None:
    assert not process.run([FORBID_SKIPS, "false"]).ok
