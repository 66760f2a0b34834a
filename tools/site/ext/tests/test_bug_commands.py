"""The commands that try a deliberate bug in a terminal."""

import re
import subprocess
import sys
from pathlib import Path

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from bookext import listings  # noqa: E402
from weave.pages import coverage, rst  # noqa: E402
from weave.trees.history import History  # noqa: E402


def test_the_command_of_every_deliberate_bug_makes_that_change(tmp_path):
    history, tried = History(), 0
    for path, chapter in history.pages().items():
        for directive in rst.read(path, history.root).directives:
            if directive.name != "break-it":
                continue
            bug = coverage.break_of(history, directive, chapter)
            file, text = tmp_path / bug.file, history.text(bug.stage, bug.file)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, encoding="utf-8")
            [sed] = [line for line in listings.commands(history, bug, "x") if line[:3] == "sed"]
            subprocess.run(sed, shell=True, cwd=tmp_path, check=True)
            assert file.read_text(encoding="utf-8") == bug.apply(text), sed
            tried += 1
    assert tried > 100


def test_the_commands_select_only_the_file_of_the_bugs_test(tmp_path: Path) -> None:
    history = History()
    chapter = history.story.chapter("storage")
    directives = rst.read(history.root / chapter.page, history.root).directives
    bug = coverage.break_of(history, next(d for d in directives if d.name == "break-it"), chapter)
    *prepare, _build, _run, leave = listings.commands(history, bug, str(tmp_path))
    script = " && ".join([*prepare, leave, "test -x book"])  # the next bug's commands need ./book
    subprocess.run(script, shell=True, cwd=history.root, check=True)
    [unity] = tmp_path.glob(f"b/code/CMakeFiles/{bug.program}.dir/Unity/*")
    assert re.findall(r"\w+_test.cpp", unity.read_text()) == ["memory_storage_test.cpp"]


def test_a_fold_goes_to_the_end_of_its_box():
    box = '<div class="b-break docutils"><div>code</div><p>why</p>{}</div>'
    body = f"<div>{box.format('')}<p>text</p>{box.format('')}</div>"
    expected = f"<div>{box.format('one')}<p>text</p>{box.format('two')}</div>"
    assert listings.with_folds(body, ["one", "two"]) == expected
