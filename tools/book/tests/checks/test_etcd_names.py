"""The check `etcd-names`, against a small repository that imitates etcd's."""

import re
import shutil
import subprocess

import pytest

from book.checks import etcd_names
from book.common.paths import ROOT
from book.etcd_source import checkouts, declarations, source
from weave.etcd import facts, releases, symptoms
from weave.etcd.origins import Origin
from weave.pages import rst

NODE = """package raft

func (n *node) Propose() error {
	// stepLeader() is mentioned here, but not called.
	return n.stepWait()
}

func (n *node) stepWait() error {
	return n.step(maxBatch)
}

func stepLeader() {}
"""
WALK = """.. etcd-walk:: A proposal

   goroutine: caller
   node.Propose node.go#L3: Starts.
     node.stepWait node.go#L9: Waits.
       stepLeader node.go#L12 via step: Appends.
"""


@pytest.fixture
def etcd(tmp_path):
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    (tmp_path / "node.go").write_text(NODE)
    (tmp_path / "node_test.go").write_text("package raft\nfunc TestPropose() {}\n")
    return source.Source({"raft": tmp_path, "etcd": tmp_path / "empty"}, source.parser())


def stated(text):
    return list(facts.page_facts(rst.parse(text, "a.rst"), "a.rst"))


def problems(etcd, text):
    return [problem for fact in stated(text) if (problem := etcd.problem(fact))]


def test_names_and_messages_are_traced_to_the_file_that_declares_them(etcd, tmp_path):
    (tmp_path / "log.go").write_text(
        'package raft\nfunc maybeAppend() { log("found conflict at index %d, truncating") }\n'
    )
    text = (
        ":etcd:`maybeAppend <node.go#L5>`, ``stepWait``, ``TestPropose``, ``ourFunction``,\n"
        "``found conflict at index 12, truncating`` and ``not a message of etcd``.\n"
    )
    assert declarations.Declarations(etcd).find_origins([rst.parse(text, "a.rst")]) == {
        "maybeAppend node.go#L5": Origin("log.go", "maybeAppend"),
        "stepWait": Origin("node.go", "node.stepWait"),
        "found conflict at index 12, truncating": Origin("log.go"),
    }


def test_true_facts_are_accepted(etcd):
    text = WALK + (
        "\n:etcd:`node.Propose <node.go#L3>`, :etcd:`the use of maxBatch <node.go#L8-L10>`,\n"
        ":etcd:`node.go`, :etcd:`Propose, stepWait <node.go>` and ``TestPropose``.\n"
    )
    assert len(stated(text)) == 10
    assert problems(etcd, text) == []


@pytest.mark.parametrize(
    "text, problem",
    [
        (":etcd:`Propose <node.go#L4>`", "node.go#L4 has no Propose; see line 3"),
        (":etcd:`the use of maxBatch <node.go#L3-L6>`", "has no maxBatch; see line 9"),
        (":etcd:`a branch <node.go#L3-L60>`", "has only 12 lines"),
        (":etcd:`Propose <server/node.go#L3>`", "etcd has no file server/node.go"),
        ("``TestCampaign``", "etcd has no test TestCampaign"),
        (WALK.replace("#L9", "#L5"), "node.stepWait is in lines 8 to 10"),
        (WALK.replace("node.Propose", "raft.Propose"), "it has node.Propose"),
        (WALK.replace(" via step", ""), "node.stepWait does not call stepLeader directly"),
        (
            WALK.replace("  stepLeader", "stepLeader").replace(" via step", ""),
            "node.Propose does not call stepLeader directly",
        ),
    ],
)
def test_false_facts_are_rejected(etcd, text, problem):
    assert problem in problems(etcd, text)[0]


def test_a_metric_is_known_by_the_name_that_etcd_assembles(etcd, tmp_path):
    (tmp_path / "metrics.go").write_text(
        'Namespace: "etcd",\nSubsystem: "network",\nName:      "sends",\n'
    )
    for name, is_known in ("etcd_network_sends", True), ("etcd_server_sends", False):
        assert (not etcd.problem(facts.Fact(("name", name), "a.rst", 1))) == is_known


def test_the_message_of_a_symptom_must_be_at_its_link(etcd, tmp_path):
    (tmp_path / "chapters").mkdir()
    (tmp_path / "log.go").write_text(
        '// lost %s at index\nlog("lost %s at " + "index %d")\nreturn ErrLost\n'
        'var ErrLost = errors.New("lost at term")\n'
    )
    entry = """.. symptom:: lost-message

   ``lost MsgApp at
   index 12``
   (:etcd:`etcd's log <log.go#L2>`)

   :Cause: The network.
   :Remedy: Wait.
"""
    reworded = entry.replace("index", "term")
    assert etcd_names.verify(tmp_path, stated(entry), etcd, rewrite=True).ok
    assert "log.go#L1 has no `lost`" in problems(etcd, entry.replace("#L2", "#L1"))[0]
    assert "log.go#L2 has no `at term`" in problems(etcd, reworded)[0]
    assert not problems(etcd, reworded.replace("#L2", "#L3"))
    assert etcd_names.verify(tmp_path, stated(entry), None).ok
    assert "a.rst:3: `message" in etcd_names.verify(tmp_path, stated(reworded), None).log


@pytest.mark.parametrize(
    "name, title, problem",
    [
        ("lost", "Nothing works.", "name `lost`"),
        ("other", "``etcdserver: lost at 7, sorry`` (Go)", "message `lost at … sorry`"),
        ("other", "After ``lost at …, sorry``, nothing works.", ""),
        ("other", "``etcd_server_has_leader`` (a metric) is 0.", ""),
    ],
)
def test_two_entries_may_not_share_a_name_or_a_message(tmp_path, name, title, problem):
    entry = ".. symptom:: {}\n\n   {}\n\n   :Cause: ``no cause`` (Go)\n   :Remedy: Wait.\n"
    first = "``etcd_server_has_leader`` (a metric)\n\n   ``lost at …, sorry`` (Go)"
    (tmp_path / "chapters").mkdir()
    (tmp_path / "chapters/a.rst").write_text(entry.format("lost", first))
    (tmp_path / "chapters/b.rst").write_text(entry.format(name, title))
    facts.record(tmp_path, ["name maxBatch"])
    log = etcd_names.verify(tmp_path, [], None).log
    wanted = f"chapters/b.rst:1: the entry at chapters/a.rst:1 already has the {problem};"
    assert log.startswith(wanted) if problem else not log


def test_an_indented_entry_is_compared_too_but_an_example_is_not(tmp_path):
    entry = "   .. symptom:: lost\n\n      Nothing works.\n\n      :Cause: Rain.\n\n"
    boxes = ("fold:: More", "code-block:: rst", "fold:: Even more")
    (tmp_path / "chapters").mkdir()
    (tmp_path / "chapters/a.rst").write_text("".join(f".. {box}\n\n{entry}" for box in boxes))
    (error,) = symptoms.duplicates(symptoms.in_book(tmp_path))
    assert error.startswith("chapters/a.rst:19: the entry at chapters/a.rst:3 already has the name")


def test_an_entry_names_etcd_3_5_if_that_release_lacks_one_of_its_flags():
    def is_absent(flag):
        found = releases.verdicts(ROOT, "flag", flag)
        return any(one.release == "3.5" and one.word != "yes" for one in found)

    pages = [rst.read(path, ROOT) for path in ROOT.glob("chapters/*.rst")]
    entries = [entry for page in pages for entry in page.directives if entry.name == "symptom"]
    texts = {entry.argument: " ".join(entry.content) for entry in entries}
    newer = [name for name in texts if any(map(is_absent, re.findall(r"--[\w-]+", texts[name])))]
    assert newer
    # The subject of flag-not-defined is the flags that differ between releases.
    assert [name for name in newer if "3.5" not in texts[name]] == ["flag-not-defined"]


def test_names_are_looked_up_in_the_source(etcd):
    assert not etcd.problem(facts.Fact(("name", "maxBatch"), "a.rst", 1))
    assert etcd.problem(facts.Fact(("name", "minBatch"), "a.rst", 1))


def test_without_the_source_only_verified_facts_pass(etcd, tmp_path):
    (tmp_path / "chapters").mkdir()
    problems = stated(WALK + "\n:etcd:`Propose <node.go#L4>`\n")
    assert etcd_names.verify(tmp_path, problems, etcd, rewrite=True).failed == 1
    assert etcd_names.verify(tmp_path, stated(WALK), None).ok
    outcome = etcd_names.verify(tmp_path, problems, None)
    assert (
        outcome.failed == 1 and "a.rst:8: `link node.go#L4 Propose` is not recorded" in outcome.log
    )


def test_a_record_of_other_commits_is_ignored(tmp_path, monkeypatch):
    (tmp_path / "chapters").mkdir()
    facts.record(tmp_path, map(str, stated(WALK)))
    monkeypatch.setattr(facts, "HEADER", [*facts.HEADER[:-1], "# etcd-io/etcd 1234567"])
    assert etcd_names.verify(tmp_path, stated(WALK), None).passed == 0


def test_checkout_fetches_the_pinned_commit_or_leaves_nothing(tmp_path):
    upstream = tmp_path / "upstream"
    upstream.mkdir()

    def git(*arguments):
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *arguments]
        return subprocess.check_output(command, cwd=upstream, text=True).strip()

    git("init", "--quiet")
    for version in ("pinned", "later"):
        (upstream / "node.go").write_text(version)
        git("add", ".")
        git("commit", "--quiet", "--no-verify", "-m", version)
    cache = tmp_path / "cache"
    with pytest.raises(checkouts.Unavailable):
        checkouts.checkout(upstream.as_uri(), "1" * 40, cache / "raft")
    assert list(cache.iterdir()) == []
    found = checkouts.checkout(upstream.as_uri(), git("rev-parse", "HEAD~"), cache / "raft")
    assert (found / "node.go").read_text() == "pinned"
