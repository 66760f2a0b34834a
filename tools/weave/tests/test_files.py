"""Tests digests, file locks, temporary directories and atomic writes."""

import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import pytest

from weave.digests import digest, digest_of_files
from weave.files import ascii_temp_dir, write_if_changed
from weave.locks import exclusive

TOOLS = Path(__file__).resolve().parents[2]


def test_a_digest_depends_on_the_boundaries_of_its_parts():
    assert digest("ab", "c") != digest("a", "bc") != digest("abc")
    assert digest("ä") == digest("ä".encode())


def test_a_digest_of_files_depends_on_their_names(tmp_path):
    one, two = tmp_path / "one", tmp_path / "two"
    one.write_text("same")
    before = digest_of_files([one, tmp_path / "gone"], tmp_path)
    assert before == digest_of_files([one], tmp_path)
    one.rename(two)
    assert before != digest_of_files([two], tmp_path)


def test_a_file_with_the_same_text_is_not_rewritten(tmp_path):
    file = tmp_path / "new/file"
    assert write_if_changed(file, "one\n") and not write_if_changed(file, "one\n")
    written = file.stat().st_mtime_ns
    assert write_if_changed(file, "two\n") and file.read_text() == "two\n"
    assert file.stat().st_mtime_ns > written and list(file.parent.iterdir()) == [file]


@pytest.mark.parametrize("name", ["ü", "a b", "a&b", "50%", "it's", '"quoted"', "$HOME", "#"])
def test_the_temporary_path_has_no_special_characters_even_if_tmpdir_has(
    tmp_path, monkeypatch, name
):
    odd = tmp_path / name
    odd.mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(odd))
    with ascii_temp_dir() as path:
        assert re.fullmatch(r"[a-zA-Z0-9_./+-]+", str(path)) and path.is_dir()
    assert not path.exists()


def test_a_second_process_waits_for_the_lock(tmp_path):
    lock, seen = tmp_path / "lock", tmp_path / "seen"
    other = (
        "import sys, pathlib; from weave.locks import exclusive\n"
        "with exclusive(pathlib.Path(sys.argv[1])): pathlib.Path(sys.argv[2]).touch()"
    )
    with exclusive(lock):
        process = subprocess.Popen(
            [sys.executable, "-c", other, lock, seen], env={"PYTHONPATH": str(TOOLS)}
        )
        time.sleep(0.5)
        assert not seen.exists()
    assert process.wait(20) == 0 and seen.exists()


# Only these files may import each module, so that no second wrapper is written by accident.
ALLOWED_IMPORTERS = {
    "hashlib": {
        "weave/digests.py",
        "book/grading/at_home.py",  # everything that it imports is copied into handouts
    },
    "fcntl": {
        "weave/locks.py",
        "book/lab/cluster/disks.py",  # simulates power cuts
        "book/own/confined.py",  # sets the size of a pipe
    },
    "rich.table": {"book/common/tables.py"},
}


def importers(module: str, tools: Path) -> set[str]:
    """The files below tools/ that import a module."""
    words = (f"import {module}\n", f"from {module} import")
    return {
        path.relative_to(tools).as_posix()
        for path in tools.rglob("*.py")
        if any(
            line.lstrip().startswith(words)
            for line in path.read_text(encoding="utf-8").splitlines(keepends=True)
        )
    }


@pytest.mark.parametrize("module", ALLOWED_IMPORTERS)
def test_only_the_allowed_files_import_a_wrapped_module(module):
    assert importers(module, TOOLS) == ALLOWED_IMPORTERS[module]


def test_an_import_inside_a_function_is_found(tmp_path):
    (tmp_path / "a.py").write_text("def f():\n    import hashlib\n")
    assert importers("hashlib", tmp_path) == {"a.py"}
