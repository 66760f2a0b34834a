"""`./book test --file`."""

from pathlib import Path

import pytest

from book.checks import one_file
from book.common.paths import ROOT
from book.common.refusal import Refusal
from weave import story
from weave.trees import emit

FILE = "code/base/text_test.cpp"


def test_a_file_may_be_named_from_any_folder(monkeypatch):
    monkeypatch.chdir(ROOT / "code/base")
    for given in (FILE, "text_test.cpp", ROOT / FILE):
        assert one_file.resolved(Path(given), story.load()) == FILE


@pytest.mark.parametrize("given", ["code/base/text.hpp", "code/base/txt_test.cpp"])
def test_another_file_is_rejected_with_a_suggestion(given):
    with pytest.raises(Refusal, match="is not a file of C") as raised:
        one_file.resolved(Path(given), story.load())
    assert FILE in str(raised.value)


def test_a_compilers_line_leads_to_the_guarded_source():
    loaded, file = story.load(), "code/server/server.hpp"
    clean = emit.file_at(file, loaded.last, loaded).splitlines()
    guarded = emit.source(file, loaded).splitlines()
    assert len(clean) < len(guarded) and clean[-1] == guarded[-1]
    shown = one_file.with_source_lines(f"../{file}:{len(clean)}:1: error: x", loaded)
    assert shown == f"{file}:{len(guarded)}:1: error: x"


def test_only_the_files_tests_run_and_an_empty_run_fails(capsys, monkeypatch):
    count = (ROOT / FILE).read_text().count("\nTEST")
    assert one_file.run(ROOT / FILE) == 0
    assert f"[  PASSED  ] {count} test" in capsys.readouterr().out
    monkeypatch.setenv("GTEST_FILTER", "Absent.*")
    with pytest.raises(Refusal, match="no test of"):
        one_file.run(ROOT / FILE)
