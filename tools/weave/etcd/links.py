"""Links into etcd's two repositories, at the commits that the book describes."""

from __future__ import annotations

import re
from dataclasses import dataclass

from weave.errors import WeaveError

# Links are pinned to commits, so that later upstream changes do not affect them.
PINNED = {
    "raft": ("etcd-io/raft", "cdfbeed3149e6dd1c7881853d8ed5993ffcd6be2"),
    "etcd": ("etcd-io/etcd", "c34dc7ee0048fd2bcc44d50beff002e5e8069b69"),
}
# A path that starts with one of these is in etcd-io/etcd; any other path is in etcd-io/raft.
ETCD_FOLDERS = (
    "server/",
    "client/",
    "api/",
    "etcdctl/",
    "etcdutl/",
    "pkg/",
    "tests/",
    "contrib/",
    "tools/benchmark/",
)
TARGET = re.compile(r"(?P<path>[\w./-]+)(?:#L(?P<first>\d+)(?:-L(?P<last>\d+))?)?")
IDENTIFIER = r"[A-Za-z_][\w./-]*(?:\(\))?"
IDENTIFIERS = re.compile(rf"{IDENTIFIER}(?:, {IDENTIFIER})*")
CODE_WORD = re.compile(r"\b\w*(?:[a-z\d][A-Z]|_)\w*")


@dataclass(frozen=True)
class Link:
    """A file, or a range of its lines. `first` and `last` are 0 for a whole file."""

    path: str
    first: int = 0
    last: int = 0

    @property
    def repository(self) -> str:
        return "etcd" if self.path.startswith(ETCD_FOLDERS) else "raft"

    @property
    def url(self) -> str:
        name, commit = PINNED[self.repository]
        return f"https://github.com/{name}/blob/{commit[:7]}/{self}"

    def __str__(self) -> str:
        start = f"#L{self.first}" if self.first else ""
        return self.path + start + (f"-L{self.last}" if self.last != self.first else "")


def parse(target: str) -> Link:
    """Parses `file.go`, `file.go#L10` or `file.go#L10-L20`."""
    match = TARGET.fullmatch(target)
    if match:
        first, last = int(match["first"] or 0), int(match["last"] or match["first"] or 0)
        if ".." not in match["path"] and first <= last and bool(first) == bool(match["first"]):
            return Link(match["path"].removeprefix("raft/"), first, last)
    raise WeaveError(
        "", None, f"`{target}` is not a path in etcd's source", "write :etcd:`name <file.go#L10>`"
    )


def from_url(url: str) -> Link | None:
    """The inverse of `Link.url`. Returns None for an address outside etcd's source."""
    match = re.fullmatch(r"https://github\.com/etcd-io/\w+/blob/\w+/(.+)", url)
    return parse(match[1]) if match and TARGET.fullmatch(match[1]) else None


def is_code(title: str) -> bool:
    """Whether a link's text is a list of identifiers or files, as opposed to ordinary words."""
    return bool(IDENTIFIERS.fullmatch(title))


def names(title: str) -> list[str]:
    """The identifiers that the target of a link with this text must contain."""
    if not is_code(title):
        return CODE_WORD.findall(title)
    found = [name.removesuffix("()") for name in title.split(", ")]
    return [name if name.endswith(".go") else name.rpartition(".")[2] for name in found]
