"""Unpacks the sources of earlier releases from the book's git history."""

import io
import re
import subprocess
import tarfile
from pathlib import Path

from book.common.paths import BUILD, ROOT
from weave.locks import exclusive
from weave.story import STORY

# The first two releases list chapters that had no stage yet, which weave.story rejects.
PLANNED_CHAPTER = re.compile(r"\[\[part\.chapter\]\]\n(?:\w.*\n)*planned = .*")


def source(commit: str) -> Path | None:
    """Returns a folder with the commit's files, or None if this clone lacks the commit."""
    folder = BUILD / "older" / commit[:8] / "source"
    stamp = folder.with_suffix(".complete")
    with exclusive(folder.with_suffix(".lock")):
        if not (stamp.exists() and folder.exists()):
            if not (archive := _archive(commit)):
                return None
            stamp.unlink(missing_ok=True)
            with tarfile.open(fileobj=io.BytesIO(archive)) as files:
                files.extractall(folder)
            story = folder / STORY
            story.write_text(PLANNED_CHAPTER.sub("", story.read_text("utf-8")), "utf-8")
            stamp.touch()
    return folder


def _archive(commit: str) -> bytes | None:
    command = ["git", "archive", "--format=tar", commit]
    try:
        return subprocess.run(command, cwd=ROOT, capture_output=True, check=True).stdout
    except FileNotFoundError, subprocess.CalledProcessError:
        return None
