"""What GitHub's workflows require of the checks before the book is published."""

import re
import sys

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
    assert {c.name for c in checks if c.depth is Depth.PUSH} <= names
    # The job `test` begins with .ci/run, and the checks of a chapter build their stage.
    in_ci = {c.name for c in checks if c.depth in (Depth.TEST, Depth.DEEP)}
    for job in workflows.jobs("book.yml"):
        only = re.findall(r"--only (\S+)", " ".join(job.selections))
        own = set(selection.by_name(checks, only).reasons)
        earlier = in_ci if job.name == "book-test" else set()
        assert all(set(c.needs) <= own | earlier for c in checks if c.name in own and not c.chapter)


def test_publishing_by_hand_is_one_unprivileged_job_and_a_push_waits_for_the_tests() -> None:
    [job] = workflows.jobs("publish.yml")
    text = (workflows.FOLDER / "publish.yml").read_text(encoding="utf-8")
    assert "workflow_dispatch" in text and not re.search("--privileged|needs:", text)
    assert job.env["BOOK_ETCD_SOURCE"] == "required" and job.selections == ["--only published"]
    book = (workflows.FOLDER / "book.yml").read_text(encoding="utf-8")
    assert re.search(r"needs: \[test, long-checks]\n.*\n +uses: \S+/publish.yml", book)


@pytest.mark.parametrize(
    ("repository", "custom", "address", "base"),
    [
        ("Ada/Raft", "", "https://ada.github.io/Raft", "/Raft/"),
        ("Ada/ada.github.io", "", "https://ada.github.io/", "/"),
        ("ada/Ada.GitHub.io", "", "https://ada.github.io/", "/"),
        ("ada/bob.github.io", "", "https://ada.github.io/bob.github.io", "/bob.github.io/"),
        ("ada/raft", "https://example.org/a/b/", "https://example.org/a/b/", "/a/b/"),
        ("ada/raft", "https://example.org", "https://example.org", "/"),
    ],
)
def test_the_published_404_page_has_the_sites_path(tmp_path, repository, custom, address, base):
    [job] = workflows.jobs("publish.yml")
    [step] = [command for command in job.commands if "BOOK_URL=" in command]
    env = {"GITHUB_REPOSITORY": repository, "GITHUB_REPOSITORY_OWNER": repository.split("/")[0]}
    env |= {"CUSTOM_URL": custom, "GITHUB_ENV": str(tmp_path / "env")}
    assert process.run(["sh", "-ec", step], env=env).ok
    assert (tmp_path / "env").read_text() == f"BOOK_URL={address}\n"
    assert base_of_404_page(BOOK_URL=address, BOOK_BASE="") == base


def test_a_second_copy_can_have_another_path_than_the_canonical_site():
    assert base_of_404_page(BOOK_URL="https://example.org/a/", BOOK_BASE="/copy/") == "/copy/"
    assert base_of_404_page(BOOK_URL="", BOOK_BASE="") == "/"


def base_of_404_page(**env):
    program = "import conf; print(conf.html_context['book_base'])"
    return process.run([sys.executable, "-B", "-c", program], cwd=ROOT, env=env).output.strip()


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
