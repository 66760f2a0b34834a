"""Tests which functions a tree with --essentials leaves to the reader, and the stubs' links."""

import json
import re
import shutil
from pathlib import Path

import pytest
from docutils.nodes import make_id
from typer.testing import CliRunner

from book.cli import app
from book.common.paths import ROOT
from book.exercises import workspace
from book.own import commands, essentials, folder, messages, notes, passages, steps, stubbing
from book.own.bodies import functions
from book.project import handed_in
from weave import story

REQUIRED_TEXTS = story.load()
RAFT_STAGES = REQUIRED_TEXTS.stages[
    REQUIRED_TEXTS.stage("LOG").number - 1 : REQUIRED_TEXTS.stage("MEMBERSHIP").number
]
RELEASED = Path(__file__).with_name("c7098299")  # from a tree that this commit wrote at COMMIT
COMMIT, REPLICATE = "code/raft/raft_commit.cpp", "code/raft/raft_replicate.cpp"


@pytest.fixture(autouse=True)
def practice(tmp_path, monkeypatch):
    monkeypatch.setattr(folder, "PRACTICE", tmp_path / "practice")


@pytest.fixture(scope="module")
def stubs():
    """The stage, the file, the stub and the book's version of each function to write."""
    found = []
    for stage in REQUIRED_TEXTS.stages[1:]:
        book = workspace.tree(stage.name)
        for path, text in steps.handed_out(stage, only_essentials=True).items():
            if text != book[path]:
                pairs = zip(functions(text), functions(book[path]), strict=True)
                found += [
                    (stage, path, a, b) for a, b in pairs if stubbing.is_unedited_stub(a.body)
                ]
    return found


def fill(own):
    for path, book in workspace.tree(own.stage.name).items():
        if "yoursToWrite" in own.text(path):
            own.write(path, stubbing.filled(own.text(path), book))


def test_at_most_120_functions_remain_and_raft_is_among_them(stubs):
    stubs = [each for each in stubs if each[0] in RAFT_STAGES]
    names = {stub.name.removeprefix("raft::") for _, _, stub, _ in stubs}
    assert len(stubs) <= 120
    rules = "campaign handleVote reset handleAppendEntries maybeCommit handleReadIndex"
    assert {f"Raft::{name}" for name in rules.split()} | {"RaftLog::isUpToDate"} <= names
    assert not names & {"validate", "withDefaults", "tracker::isSound", "isPromise", "Raft::lead"}
    assert not [path for _, path, _, _ in stubs if "rafttest" in path]


def test_each_stage_assigns_the_recorded_functions(stubs):
    """Teachers grade these functions, so none may disappear when the code changes."""
    assigned = {f"{stage.name} {stub.name}" for stage, _, stub, _ in stubs}
    assert assigned == {
        f"{stage} {name.partition('(')[0]}" for stage, name in essentials.assigned()
    }
    assert len(stubs) == 470  # with overloads, as in every release since 2ee7c951


def test_the_reader_writes_each_chapters_subject_and_not_its_containers(stubs):
    names = {stub.name for _, _, stub, _ in stubs}
    assert {"node::Node::stepWithWaitOption", "node::Node::run", "csp::Core::trySend"} <= names
    assert {"raft::Raft::restore", "wal::repair", "rafttest::runOpenLoop"} <= names
    assert not names & {"csp::Ring::push", "csp::WaitQueue::unlink", "raftpb::visitFields"}
    # These stages add only test harnesses, or no code at all.
    empty = {stage.name for stage in REQUIRED_TEXTS.stages[1:]} - {each[0].name for each in stubs}
    assert empty == {"SCENARIO", "SIMULATION", "EVERY_ORDER", "LINEARIZABILITY", "TRACES"}


def test_every_stub_links_to_a_section_or_fold_whose_text_names_the_function(stubs):
    for _, _, stub, _ in stubs:
        page, anchor = re.search(r"8000/(chapters/[\w-]+)\.html#(\S+)", stub.body).groups()
        text = (ROOT / f"{page}.rst").read_text("utf-8")
        parts = re.split(r"(?m)^(\S.*)\n[-^=]{3,}$", text)
        places = dict(zip(map(make_id, parts[1::2]), parts[2::2], strict=True))
        folds = re.findall(r":anchor: (finished-\S+)\n((?: .*\n|\n)*)", text)
        places |= {make_id(name): content for name, content in folds}
        section = places[anchor]
        bare = stub.name.rpartition("::")[2]
        assert re.search(rf"`[^`\n]*\b{bare}\b[^`\n]*`", section), stub.name


def test_no_stub_links_to_a_partial_or_unexplained_listing(stubs):
    for stage, path, stub, _ in stubs:
        shown = passages.find(stage, path, stub.name)
        assert not shown.is_part and not shown.folded, stub.name


def test_a_stub_states_every_text_that_its_function_must_produce(stubs):
    for _, _, stub, book in stubs:
        for piece in messages.without_messages(book.body).split('"')[1::2]:
            assert piece in stub.body, stub.name
    bodies = {stub.name: stub.body for _, _, stub, _ in stubs}
    assert '" became candidate at term "' in bodies["raft::Raft::becomeCandidate"]
    assert "sentCommit" in bodies["raft::Raft::maybeSendAppend"]  # only COMMIT's tests need it
    assert "says for which term" in bodies["raft::Raft::send"]  # only a later test expects it


@pytest.mark.parametrize(
    ("name", "text", "heading"),
    [
        ("RaftLog::findConflict", "found conflict", "A test expects this in the log"),
        ("Raft::becomePreCandidate", "became pre-", "A test expects this in the log"),
        ("Raft::becomeCandidate", "became candidate", "Optional until stage READY"),
        ("Raft::campaign", "request to", "Optional until stage SCENARIO"),
        ("Raft::loadState", '"commit index"', "A test expects an abort"),
        ("Raft::send", "says for which term", "Optional until stage READY"),
        ("Raft::handleProposal", "at least one entry", None),
        ("Raft::maybeSendSnapshot", "paused sending", None),
    ],
)
def test_a_stub_says_from_which_stage_a_message_is_compared(stubs, name, text, heading):
    body = next(stub.body for _, _, stub, _ in stubs if stub.name == f"raft::{name}")
    above, found, _ = body.partition(text)
    assert bool(found) == bool(heading)
    assert not heading or re.findall(r"// (\w.*)", above)[-1].startswith(heading)


def test_the_short_way_requires_no_log_line(stubs):
    for stage, _, stub, _ in stubs:
        if stage.name in ("ELECTION", "REPLICATION", "COMMIT"):
            assert not re.search(
                "(A|REPLICATION, where a|COMMIT, where a) test expects this", stub.body
            )


def test_each_hint_is_in_a_stub_and_names_tests_of_its_stage(stubs):
    for hint in notes.HINTS:
        (stage,) = (stage for stage, _, stub, _ in stubs if hint["text"] in stub.body)
        code = "".join(workspace.tree(stage.name).values())
        assert all(f"({test.replace('.', ', ')})" in code for test in hint["tests"])


def test_stubs_lead_to_a_passage_without_the_option_too():
    for name in ("ELECTION", "SCENARIO"):
        stage = REQUIRED_TEXTS.stage(name)
        for path, text in steps.handed_out(stage).items():
            assert all(
                passages.find_introduction(stage, path, stub)
                for _, stub in stubbing.find_stubs(text)
            ), path
            assert text.count(stubbing.SEE) == steps.count([text])


def test_the_option_lasts_through_next_and_update_and_is_listed_in_the_grades(tmp_path):
    directory = tmp_path / "tree"
    arguments = ["own", "start", str(directory), "--stage", "REPLICATION", "--essentials"]
    assert CliRunner().invoke(app, arguments).exit_code == 0
    assert json.loads((directory / folder.STATE).read_text())["essentials"] is True
    for _ in ("COMMIT", "READY"):
        fill(folder.read(directory))
        commands.advance(folder.read(directory), force=True)
    commands.update(folder.read(directory))
    own = folder.read(directory)
    assert len(own.stubs()) == steps.count(steps.handed_out(own.stage, True).values()) < 15
    fill(own)
    assert all(own.text(path) == text for path, text in workspace.tree("READY").items())
    zipped = shutil.make_archive(str(directory), "zip", directory)
    assert handed_in.read(Path(zipped), own.stage).given == [handed_in.ESSENTIALS]


def test_a_conflict_leads_to_the_section_that_explains_the_change(tmp_path, capsys):
    own, _ = steps.begin(
        tmp_path / "tree", REQUIRED_TEXTS.stage("REPLICATION"), only_essentials=True
    )
    fill(own)
    append = "raftLog_.append(std::move(entries));"
    own.write(REPLICATE, own.text(REPLICATE).replace(append, "raftLog_.append(entries);"))
    commands.advance(own, force=True)
    conflict = capsys.readouterr().out.partition("conflict ")[2].split("\n")
    assert conflict[2].endswith("what-is-committed.html#step-3-count-the-leader-s-own-copy")
    assert any(text.startswith("      + send({") for text in conflict)


def test_a_tree_of_the_released_book_keeps_all_its_stubs(tmp_path, capsys):
    path = tmp_path / "tree"
    workspace.write(path, workspace.tree("COMMIT"))
    (path / ".own").mkdir()
    shutil.copy(RELEASED / "state.json", path / folder.STATE)
    shutil.copy(RELEASED / "raft_commit.cpp.txt", path / COMMIT)
    assert handed_in.read(path, None).given == []
    commands.status(folder.read(path))
    assert "what-is-committed.html#step-1-write-the-commit-rule" in capsys.readouterr().out

    commands.advance(folder.read(path), force=True)
    own = folder.read(path)
    assert own.stage.name == "READY" and not own.essentials
    assert own.text(COMMIT) == (RELEASED / "raft_commit.cpp.txt").read_text("utf-8")
    assert len(own.stubs()) == 3 + steps.count(steps.handed_out(own.stage).values()) > 40
