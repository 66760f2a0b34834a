"""Draws pictures with the scripts in tools/drawing, which also draw them in the browser.

One Node process draws a whole batch. Each picture has placeholders for its ID and its description,
which the caller fills in."""

import json
import os
import subprocess
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from html import escape
from typing import Any

from book.common.paths import ROOT
from book.scenes import colours
from weave.digests import digest_of_files

SITE = ROOT / "tools" / "site"
SCRIPTS = ROOT / "tools" / "drawing"
Words = Mapping[str, str] | None  # maps English texts to their translations
# The placeholders are private-use characters, which occur in no text.
IDENT, DESCRIPTION = "\ue000", "\ue001"


class PictureError(Exception):
    """A picture cannot be drawn. The message is one line, and says how to fix the problem."""


@dataclass(frozen=True)
class Scene:
    """A trace's transcript and pictures. `threads` is true if the trace has channels, and `cluster`
    if it shows only a Raft cluster. The first `opening` events describe the initial state."""

    title: str
    width: float  # of the wide layout
    heights: dict[str, float]
    threads: bool
    cluster: bool
    opening: int
    sentences: list[dict[str, Any]]  # {seq, words}
    transcript: str
    wide: str
    narrow: str

    def view(self, ident: str, description: str) -> str:
        """Returns the wide and the narrow layout. The style sheet shows one of them."""
        return fill_placeholders(self.wide, f"{ident}w", description) + fill_placeholders(
            self.narrow, f"{ident}n", description
        )

    def standalone(self) -> str:
        """Returns the wide layout as a standalone SVG file, with embedded light and dark styles."""
        rules = (SITE / "static" / "picture.css").read_text(encoding="utf-8")
        description = f"Space-time picture of {len(self.sentences)} events; the transcript follows."
        style = f"<style>{colours.standalone()}{rules}</style>"
        return (
            fill_placeholders(self.wide, "scene", description).replace(
                "<defs>", style + "<defs>", 1
            )
            + "\n"
        )


def fill_placeholders(drawn: str, ident: str, description: str) -> str:
    return drawn.replace(IDENT, ident).replace(DESCRIPTION, escape(description))


def draw(requests: Sequence[Mapping[str, Any]], words: Words = None) -> list[dict[str, Any]]:
    """Sends requests to tools/drawing/draw.mjs, and returns its responses."""
    first = [{"what": "words", "words": dict(words)}] if words else []
    try:
        done = subprocess.run(
            ["node", SCRIPTS / "draw.mjs"],
            input="\n".join(map(json.dumps, [*first, *requests])),
            text=True,
            encoding="utf-8",
            capture_output=True,
            check=False,
        )
    except FileNotFoundError:
        raise PictureError(
            "node: the program is not installed, and it draws the pictures — "
            "sudo sh tools/toolchain.sh node"
        ) from None
    if done.returncode:
        details = next(
            (line for line in done.stderr.splitlines() if "Error" in line),
            done.stderr.strip() or f"exit code {done.returncode}",
        )
        raise PictureError(f"node: {details} — fix the script in tools/drawing")
    return [json.loads(line) for line in done.stdout.split("\n")[len(first) : -1]]


def draw_one(request: Mapping[str, Any], words: Words = None) -> dict[str, Any]:
    """Like `draw`, for requests that arrive one at a time from a single thread. They share a Node
    process, because starting Node takes much longer than drawing a picture."""
    with suppress(OSError, ValueError):
        return _exchange(_node(os.getpid(), tuple((words or {}).items())), request)
    _node.cache_clear()
    return draw([request], words)[0]  # reports why Node failed


@cache
def _node(pid: int, words: tuple[tuple[str, str], ...]) -> subprocess.Popen[bytes]:
    """Starts a Node process that exits with its parent. `pid` gives each forked worker its own."""
    node = subprocess.Popen(
        ["node", SCRIPTS / "draw.mjs"],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
    )
    if words:
        _exchange(node, {"what": "words", "words": dict(words)})
    return node


def _exchange(node: subprocess.Popen[bytes], request: Mapping[str, Any]) -> dict[str, Any]:
    assert node.stdin and node.stdout
    node.stdin.write(f"{json.dumps(request)}\n".encode())
    node.stdin.flush()
    return dict(json.loads(node.stdout.readline()))


def draw_request(name: str, text: str) -> dict[str, str]:
    """Returns the request that draws one trace."""
    return {"what": "scene", "name": name, "text": text, "ident": IDENT, "description": DESCRIPTION}


def parse_scene(answer: Mapping[str, Any]) -> Scene:
    if "complaint" in answer:
        raise PictureError(answer["complaint"])
    return Scene(**answer)


def scenes(texts: Mapping[str, str], words: Words = None) -> dict[str, Scene | PictureError]:
    """Draws traces by name. Each result is a Scene, or a PictureError if drawing failed."""
    found: dict[str, Scene | PictureError] = {}
    requests = [draw_request(name, text) for name, text in texts.items()]
    for name, answer in zip(texts, draw(requests, words)):
        try:
            found[name] = parse_scene(answer)
        except PictureError as error:
            found[name] = error
    return found


def scene(name: str, text: str, words: Words = None) -> Scene:
    """Draws one trace, given as the output of its program."""
    return parse_scene(draw([draw_request(name, text)], words)[0])


def texts(traces: Mapping[str, str]) -> dict[str, list[str]]:
    """Returns the translatable texts of each trace, by the trace's name."""
    answers = draw([{"what": "texts", "name": name, "text": text} for name, text in traces.items()])
    for answer in answers:
        if "complaint" in answer:
            raise PictureError(answer["complaint"])
    return {name: answer["texts"] for name, answer in zip(traces, answers)}


def scripts_digest() -> str:
    """Hashes the drawing scripts."""
    return digest_of_files(sorted(SCRIPTS.glob("*.*js")), SCRIPTS)
