"""The argument of the directive `etcd-source`: the lines of etcd that a page shows inline."""

from __future__ import annotations

from dataclasses import dataclass

from weave.errors import WeaveError
from weave.etcd import links

MAX_LINES = 50  # a longer passage is easier to read in the pane


@dataclass(frozen=True)
class Listing:
    """`function` contains the lines. It is empty for lines outside a function, such as a type."""

    link: links.Link
    function: str = ""


def parse(argument: str) -> Listing:
    """Parses `Receiver.function file.go#L10-L20`, in which the function is optional."""
    function, _, target = " ".join(argument.split()).rpartition(" ")
    link = links.parse(target)
    if not link.first or " " in function:
        remedy = "write `Receiver.function file.go#L10-L20`"
        raise WeaveError("", None, f"`{argument}` is not a range of lines", remedy)
    if link.last - link.first >= MAX_LINES:
        raise WeaveError("", None, f"{link} has more than {MAX_LINES} lines", "show fewer lines")
    return Listing(link, function)
