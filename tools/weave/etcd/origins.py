"""Where etcd declares the functions and messages that the chapters name.

A link often points at a call, and many names have no link, so the chapters alone do not say which
file declares a name. The check `etcd-names` looks that up in etcd's source and records it in
RECORD, which lets the index of etcd be built without the source.
"""

import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

from weave.etcd import facts, links

RECORD = "chapters/etcd-origins.tsv"
# The parts of a quoted message that vary: an ellipsis, a number, a placeholder, a bracketed value.
VARYING = re.compile(
    r"…|\.\.\.|%\w|\[[^\]]*\]|\([^)]*\)|\b(?!sha256\b)\w*\d\w*\b"
    r"|\b(?:ID|NAME|URL|FILE|PATH|[A-Z])\b"
)
PREFIX = re.compile(r"^(etcdserver: )?(mvcc: )?")  # chapters quote errors with and without it
COMMAND = re.compile(
    r"\W*\./|b/|--|(etcdctl|etcdutl|kubectl|kubeadm|go|curl|apt-get|GET|PUT|POST|DELETE) "
    r"|(raftetcd|raftkv|etcd) (snapshot|convert|--)|\w+-\w+ \w+="
    r"|(member|role|user) (add|list|promote|remove|update|grant-\w+)$"
)
CODE = re.compile(r"[{}<>&|+*]|::|^\d|==|!=| [=%] |^[\w.:]+[(\[]|^(chan|var|defer) ")


@dataclass(frozen=True)
class Origin:
    """A file of etcd, and the name that it declares. A message has no name."""

    path: str
    name: str = ""


def key(text: str, link: links.Link | None = None) -> str:
    """The key of a name or message as a chapter writes it, with its link if it has one."""
    return f"{text} {link}" if link else text


def fixed_parts(message: str) -> list[str]:
    """Returns the substrings of a quoted message that are the same whenever it is printed."""
    parts = (part.strip(" :;,.=") for part in VARYING.split(message))
    return [part for part in parts if re.search(r"[A-Za-z]{2}", part)]


def words_in(literal: str) -> int:
    """The number of fixed words in a literal that could be a message; 0 for code and commands."""
    if COMMAND.match(literal) or CODE.search(literal):
        return 0
    words = " ".join(fixed_parts(literal)).split()
    return sum(bool(re.fullmatch(r"[A-Za-z][A-Za-z'/-]+[:;,.?]?", word)) for word in words)


def recorded(root: Path) -> dict[str, Origin]:
    path = root / RECORD
    lines = path.read_text(encoding="utf-8").splitlines() if path.exists() else []
    rows = (line.split("\t") for line in lines[len(facts.HEADER) :])
    return {row[0]: Origin(*row[1:]) for row in rows}


def record(root: Path, origins: Mapping[str, Origin]) -> None:
    rows = (f"{text}\t{one.path}\t{one.name}".rstrip() for text, one in origins.items())
    (root / RECORD).write_text("\n".join([*facts.HEADER, *sorted(rows)]) + "\n", encoding="utf-8")
