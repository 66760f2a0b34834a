"""What older releases of etcd have of the functions, messages, flags and metrics in the book.

`book.etcd_source.older` compares the sources, and its verdicts are committed in RECORD, so a build
needs no older source. A row has a subject, and a cell for each release, with `?` for no verdict.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from html import escape
from pathlib import Path

from weave.etcd import facts
from weave.etcd.links import Repository
from weave.pages.words import N_, _

RECORD = "chapters/etcd-releases.tsv"
# The Raft library is the version in etcd's server/go.mod. In 3.5 it is etcd's folder raft/.
OLDER = {
    "3.6": {
        "raft": Repository("etcd-io/raft", "v3.6.0", "f35a02212416d045c574e30aa59d4b07c4b8d732"),
        "etcd": Repository("etcd-io/etcd", "v3.6.18", "b75920eaf0766ba8c1cb373a6b426a1004986002"),
    },
    "3.5": {
        "etcd": Repository("etcd-io/etcd", "v3.5.37", "2f2d50fba667842387f67a5dfcbbeb497768a5a2"),
    },
}
HEADER = facts.HEADER + [
    f"# {release}: {one.name} {one.tag} {one.commit}"
    for release, repositories in OLDER.items()
    for one in repositories.values()
]
WORDS = {
    "same": N_("{release}: same code"),
    "differs": N_("{release}: different code"),
    "absent": N_("{release}: no such function"),
    "yes": N_("{release}: present"),
    "no": N_("{release}: not present"),
    "experimental": N_("{release}: with the prefix experimental-"),
}


@dataclass(frozen=True)
class Verdict:
    """`word` is same, differs or absent for a function, and otherwise yes, no or experimental."""

    release: str
    word: str
    url: str = ""


def record(root: Path, rows: Mapping[str, Sequence[str]]) -> None:
    """Writes the rows. A cell is empty, `WORD` or `WORD REPOSITORY/FILE#LINES`."""
    lines = sorted(
        "\t".join([subject, *(cell or "?" for cell in cells)])
        for subject, cells in rows.items()
        if any(cells)
    )
    (root / RECORD).write_text("\n".join([*HEADER, *lines]) + "\n", encoding="utf-8")
    _recorded.cache_clear()


@cache
def _recorded(root: Path) -> dict[str, list[str]]:
    """Returns the rows; none if they were made from other commits."""
    path = root / RECORD
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    rows = (line.split("\t") for line in lines[len(HEADER) :])
    return {row[0]: row[1:] for row in rows} if lines[: len(HEADER)] == HEADER else {}


def verdicts(root: Path, kind: str, name: str, path: str = "") -> list[Verdict]:
    """`kind` is function, message, flag or metric. Only a function needs its file's `path`."""
    subject = f"{kind} {path} {name}" if kind == "function" else f"{kind} {name}"
    found = []
    for release, cell in zip(OLDER, _recorded(root).get(subject, ()), strict=False):
        word, _space, place = cell.partition(" ")
        key, _slash, target = place.partition("/")
        if word != "?":
            found.append(Verdict(release, word, place and OLDER[release][key].files_url + target))
    return found


def html(found: Sequence[Verdict], introduction: str = "") -> str:
    """Returns a line such as "3.6: same code · 3.5: no such function", or an empty string."""
    parts = []
    for one in found:
        text = escape(_(WORDS[one.word], release=one.release))
        parts.append(f'<a href="{one.url}">{text}</a>' if one.url else text)
    line = " · ".join(parts)
    return line and f'<small class="etcd-releases">{introduction} {line}</small>'
