"""Tests that ccache caches the diagnostics of the syntax-only check."""

import re
import shutil
import subprocess

import pytest

from book.checks import reading


@pytest.fixture
def entry(tmp_path, monkeypatch):
    if not shutil.which("ccache") or not shutil.which("g++"):
        pytest.skip("ccache or g++ is not installed")
    monkeypatch.setenv("CCACHE_DIR", str(tmp_path / "cache"))
    source = tmp_path / "a.cpp"
    source.write_text("int f() { return 1; }\n")
    command = f"g++ -Wall -o a.o -c {source}"
    return {"directory": str(tmp_path), "file": str(source), "command": command}


def hits():
    output = subprocess.check_output(["ccache", "--print-stats"], text=True)
    return int(re.search(r"^direct_cache_hit\t(\d+)$", output, re.MULTILINE)[1])


def test_an_unchanged_source_is_a_cache_hit(entry):
    assert reading._check_source(entry) == "" and hits() == 0
    assert reading._check_source(entry) == "" and hits() == 1


def test_a_cache_hit_repeats_the_warning(entry, tmp_path):
    (tmp_path / "a.cpp").write_text("int f() { int unused; return 1; }\n")
    assert "unused" in reading._check_source(entry)
    assert "unused" in reading._check_source(entry) and hits() == 1
