"""Builds a small site with two readers."""

import re
import subprocess
import sys
from pathlib import Path

PAGES = [f"page{number}" for number in range(40)]
CONF = """
import os
from bookext import parallel_reading

def note_reader(app, page, source):
    if "FAIL" in source[0]:
        raise ValueError("this page is broken")
    app.env.metadata[page]["reader"] = os.getpid()

def report(app, env):
    print("readers:", len({env.metadata[page]["reader"] for page in env.all_docs}))

def setup(app):
    parallel_reading.setup(app)
    app.connect("source-read", note_reader)
    app.connect("env-updated", report)
"""


def build(folder: Path, text: str) -> subprocess.CompletedProcess[str]:
    (folder / "conf.py").write_text(CONF)
    (folder / "index.rst").write_text("Index\n=====\n\n.. toctree::\n   :glob:\n\n   page*\n")
    for page, other in zip(PAGES, reversed(PAGES)):
        source = f".. _{page}:\n\nTitle\n=====\n\n:ref:`{other}` {text}\n"
        (folder / f"{page}.rst").write_text(source)
    command = [sys.executable, "-m", "sphinx", "-W", "-j", "2", "-b", "dummy", ".", "out"]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, timeout=300)


def test_at_most_two_processes_read_all_pages_and_their_labels_are_merged(tmp_path: Path) -> None:
    done = build(tmp_path, "")
    assert done.returncode == 0, done.stderr
    assert re.search("readers: [12]$", done.stdout, re.MULTILINE)


def test_the_error_of_a_reader_ends_the_build(tmp_path: Path) -> None:
    done = build(tmp_path, "FAIL")
    assert done.returncode != 0 and "this page is broken" in done.stderr
