"""Tests that a failure is traced to the reader's function, in a small program that is compiled."""

import shutil
from functools import partial
from pathlib import Path

import pytest

from book.common import process
from book.cpp import cmake
from book.own import failures, pointers, probes, run_tests, stubbing
from book.own.failures import Failure
from book.own.folder import Folder
from book.own.suspects import Search
from weave import story

pytestmark = pytest.mark.skipif(not shutil.which("g++"), reason="it needs g++")

PATH = "code/raft/raft.cpp"
# The names are the book's, so that they lead to its chapters.
BOOK = """namespace raft {
struct Raft {
  int sent = 0;
  void send(int count) {
    sent += count;  // a comment
  }
  void reset() {
    sent = "//"[2];
  }
  void becomeFollower() {
    reset();
    send(1);
  }
  int startTransfer() {
    send(2);
    becomeFollower();
    return sent;
  }
  void poll() {
    sent = 9;
  }
};
}
int main() { return raft::Raft().startTransfer() != 1; }
"""
REWORDED = BOOK.replace(") {\n", ") {\n    (void)0;\n")
FOUND = "    The test passes with the book's {} in place of yours.\n"


@pytest.fixture
def mirror(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> run_tests.Mirror:
    def build(directory: Path, *_: object, **__: object) -> process.Done:
        command = ["g++", "-std=c++23", "-include", stubbing.STUB_HEADER, PATH]
        return process.run(command, cwd=directory.parent)

    own = Folder(tmp_path / "own", story.load().stage("TRANSFER"))
    own.save({PATH: BOOK})
    monkeypatch.setattr(cmake, "build", build)
    monkeypatch.setattr(
        stubbing, "stub_header", lambda _: "#define yoursToWrite(...) std::abort()\n"
    )
    return run_tests.Mirror(own, tmp_path / "mirror")


def report(mirror: run_tests.Mirror, source: str) -> str:
    mirror.folder.write(PATH, source)
    mirror.sync()
    if not (done := mirror.compile([])).ok:
        return done.output
    program = mirror.tree / "a.out"
    assert not process.run([program], timeout=0.5).ok, "an ordinary run uses the reader's code"
    search = Search(mirror.probes, {"A.B": program})
    return "\n".join(pointers.lines(mirror.folder, search, Failure("A.B", ("wrong",))))


@pytest.mark.parametrize("mistake", ["sent -= count", "std::abort()", "while (count) sent = 0"])
def test_an_earlier_function_is_found_among_correct_ones(
    mirror: run_tests.Mirror, mistake: str
) -> None:
    output = report(mirror, REWORDED.replace("sent += count", mistake))
    assert output.startswith(FOUND.format("Raft::send"))
    assert "send: see chapter" in output and "elections.html#" in output and f"{PATH}:4" in output
    assert "poll" not in output


def test_two_mistakes_in_one_test_are_both_found(mirror: run_tests.Mirror) -> None:
    output = report(mirror, REWORDED.replace("+= count", "-= count").replace("[2]", "[1]"))
    assert output.startswith(FOUND.format("Raft::send, Raft::reset"))
    assert "From earlier stages, the test also runs your Raft::becomeFollower." in output


def test_a_missing_call_is_named_but_no_other_function_of_the_book(
    mirror: run_tests.Mirror,
) -> None:
    output = report(mirror, BOOK.replace("    reset();\n", ""))
    assert output.startswith(FOUND.format("Raft::becomeFollower"))
    assert "Unlike your version, the book's calls reset." in output
    assert "send" not in output and "startTransfer" not in output


def test_a_stub_does_not_hide_the_mistake(mirror: run_tests.Mirror) -> None:
    source = REWORDED.replace('(void)0;\n    sent = "//"[2]', 'yoursToWrite("A", "reset")')
    assert report(mirror, source.replace("    reset();\n", "")).startswith(
        FOUND.format("Raft::becomeFollower")
    )


def test_the_readers_helper_is_named(mirror: run_tests.Mirror) -> None:
    source = "int one() { return 2; }\n" + REWORDED.replace("send(1)", "send(one())")
    assert "The mistake may be in your helper one." in report(mirror, source)


@pytest.mark.parametrize("name", ["n", "sent"])
def test_a_function_with_a_renamed_parameter_is_traced(mirror: run_tests.Mirror, name: str) -> None:
    output = report(mirror, REWORDED.replace("count", name).replace("+=", "-="))
    assert output.startswith(FOUND.format("Raft::send"))


def test_a_parameter_may_have_the_name_of_a_function_that_the_book_calls(
    mirror: run_tests.Mirror,
) -> None:
    book = BOOK.replace("struct Raft", "int amount(int n) { return n; }\nstruct Raft")
    mirror.folder.save({PATH: book.replace("+= count", "+= amount(count)")})
    output = report(mirror, book.replace("count", "amount").replace("+=", "-="))
    assert output.startswith(FOUND.format("Raft::send"))


@pytest.mark.slow
def test_tracing_resumes_when_a_renamed_field_is_restored(mirror: run_tests.Mirror) -> None:
    wrong = REWORDED.replace("+=", "-=")
    assert "uncertain" in report(mirror, wrong.replace("sent", "total"))
    later = run_tests.Mirror(mirror.folder, mirror.tree)
    assert report(later, wrong).startswith(FOUND.format("Raft::send"))


def test_an_overload_with_a_renamed_parameter_has_the_books_body(mirror: run_tests.Mirror) -> None:
    book = BOOK.replace("void poll()", "void send()")
    mirror.folder.save({PATH: book})
    (probe,) = probes.find(mirror.folder, {PATH: book.replace("count", "n").replace("+=", "-=")})
    assert "sent += n;" in probe.replacement


def test_an_error_disables_only_the_probes_that_caused_it(mirror: run_tests.Mirror) -> None:
    found = list(probes.find(mirror.folder, {PATH: REWORDED}))
    assert not probes.incompatible_in("undefined reference to `raft::Raft::become()'", found)
    errors = f"{PATH}:{found[0].line}:9: error: no\n{PATH}:{found[1].line}:9: note: candidate"
    assert probes.incompatible_in(errors, found) == {found[0].id}


def test_a_helper_whose_definition_was_deleted_is_not_needed(mirror: run_tests.Mirror) -> None:
    source = BOOK.replace(' {\n    sent = "//"[2];\n  }', ";").replace("    reset();\n", "")
    assert "the test runs Raft::becomeFollower." in report(mirror, source)


def test_a_change_outside_functions_blames_no_function(mirror: run_tests.Mirror) -> None:
    output = report(mirror, BOOK.replace("int sent = 0", "int sent : 1 = 0"))
    assert "runs no function body that you wrote" in output and ": see " not in output


def test_a_compiler_error_shows_only_the_readers_code(mirror: run_tests.Mirror) -> None:
    output = report(mirror, BOOK.replace("{\n    sent = 9;", "{ typo();\n    slip();"))
    assert f"{PATH}:19:" in output and f"{PATH}:20:5:" in output
    assert "sent = 9" not in output and "yoursIsReplaced" not in output


def test_failures_that_were_not_examined_point_to_no_section(tmp_path: Path) -> None:
    own = Folder(tmp_path, story.load().stage("REPLICATION"))
    tests = [
        "Append.TakesWhatFitsAndRefusesWhatDoesNot",
        "Append.HintsNeverSkipTheLastMatchingEntry",
        "PaperS53.AFollowerChecksTheEntryBefore",
        "LogMatching.HoldsInEveryStorm",
    ]
    pointer = partial(pointers.lines, own, Search([], {}))
    failed = [Failure(test, ("wrong",)) for test in tests]
    output = "\n".join(failures.by_goal(own.stage, failed, False, pointer))
    assert f"./book own check --filter {tests[0]}" in output and tests[-1] in output
    assert "chapter" not in output
