"""Links into etcd's two repositories, at the releases that the book describes."""

import re
from dataclasses import dataclass

from weave.errors import WeaveError


@dataclass(frozen=True)
class Repository:
    """A release of a repository on GitHub. The commit verifies what a mirror sends."""

    name: str
    tag: str
    commit: str

    @property
    def url(self) -> str:
        return f"https://github.com/{self.name}"

    @property
    def files_url(self) -> str:
        return f"{self.url}/blob/{self.tag}/"

    @property
    def credit(self) -> str:
        return f"{self.name} {self.tag}, © The etcd Authors"


# The releases that the book describes. Pages name them with the role `release`.
PINNED = {
    "raft": Repository("etcd-io/raft", "v3.7.0", "b867cf13f6bc0dae21204302df97bc2355c3af55"),
    "etcd": Repository("etcd-io/etcd", "v3.7.5", "fa584c3d18508839a18415675572391aeacd0646"),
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
    "scripts/",
)
SITE_FOLDER = "_static/etcd"  # where a built site has etcd's files
LICENCE_ADDRESS = f"{SITE_FOLDER}/LICENSE.txt"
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
        return f"{PINNED[self.repository].files_url}{self}"

    @property
    def location(self) -> str:
        """The file and lines as they are printed, such as `node.go:10–20`."""
        return str(self).replace("#L", ":").replace(f"-L{self.last}", f"–{self.last}")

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
    """The inverse of `Link.url`. Returns None for an address outside the pinned releases."""
    for repository in PINNED.values():
        target = url.partition(repository.files_url)[2]
        if TARGET.fullmatch(target):
            return parse(target)
    return None


def is_code(title: str) -> bool:
    """Whether a link's text is a list of identifiers or files, as opposed to ordinary words."""
    return bool(IDENTIFIERS.fullmatch(title))


def names(title: str) -> list[str]:
    """The identifiers that the target of a link with this text must contain."""
    if not is_code(title):
        return CODE_WORD.findall(title)
    found = [name.removesuffix("()") for name in title.split(", ")]
    return [name if name.endswith(".go") else name.rpartition(".")[2] for name in found]
