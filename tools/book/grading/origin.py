"""Tells students where to get the teacher's version of the book."""

import os
import re

from book.common import process
from book.common.paths import ROOT

GITHUB = re.compile(r"github\.com[:/]([\w.-]+/[\w.-]+?)(?:\.git)?/?$")
PATH = r"[\w./~%+-]+"
URL = re.compile(rf"(https?|ssh|git)://([^/?#]*@)?([\w.-]+(?::\d+)?/{PATH})(?:[?#][^@]*)?")
SCP = re.compile(rf"([^/]*@)?([\w.-]+:(?!//){PATH})")


def _git(*arguments: str) -> str:
    done = process.run(["git", "-C", ROOT, *arguments], errors_too=False)
    return done.output.strip() if done.ok else ""


def remote() -> str:
    """Returns the clone's origin, which may contain credentials."""
    return _git("remote", "get-url", "origin")


def commit() -> str:
    return _git("rev-parse", "HEAD")


def public_address(address: str) -> str:
    """Returns the address without its user, password and query, or "" for a local path or an
    unknown form. The user `git` stays, because a hosting service's users all share it."""
    if url := URL.fullmatch(address):
        scheme, user, place = f"{url[1]}://", url[2], url[3]
    elif scp := SCP.fullmatch(address):
        scheme, user, place = "", scp[1], scp[2]
    else:
        return ""
    if github := GITHUB.match(place):
        return f"https://github.com/{github[1]}"
    return scheme + "git@" * (user == "git@") + place


def site() -> str:
    """Returns the address of the teacher's site, as the workflow publishes it, or ""."""
    if address := os.environ.get("BOOK_URL", "").strip():
        return address.rstrip("/") + "/"
    if not (github := GITHUB.search(remote())):
        return ""
    owner, name = github[1].split("/")
    host = f"{owner.lower()}.github.io"
    return f"https://{host}/" + f"{name}/" * (name.lower() != host)


def instructions() -> str:
    """Returns the section of a handout's README on getting the book."""
    address, version = public_address(remote()), commit()
    text = "## Getting the book\n\n"
    if not version:
        return f"{text}Ask your teacher for the course's copy of *Raft, Step by Step*.\n"
    text += "Use this commit of *Raft, Step by Step*, because other commits may test differently.\n"
    text += "Only commands that start with `./book` need the clone. Keep it for all sheets.\n"
    if not address:
        text += "Ask your teacher for the repository's ADDRESS.\n"
    return (
        f"{text}\n    git clone {address or 'ADDRESS'} raft-book\n"
        f"    cd raft-book\n    git checkout {version}\n"
    )
