"""The arguments of the directive `etcd-source`: the lines of etcd that a page shows inline."""

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate, pairwise

from weave.errors import WeaveError
from weave.etcd import links

MAX_LINES = 50  # a longer passage is easier to read in the pane
KINDS = ("comments", "logs")
RANGE = re.compile(r"(\d+)(?:-(\d+))?")
# A failpoint is written as a comment, but a tool compiles it.
COMMENT = re.compile(r"\s*//(?! gofail:)")
# Calls of Panic and Fatal do not count, because they end the program.
LOG_CALL = re.compile(
    r"\s*(?:\w+\.)*(?:logger|lg|Logger|(?:get)?Logger\(\))\.(?:Debug|Info|Warn|Warning|Error)f?\("
)
# Go's strings, runes, raw strings and comments, in which brackets do not count.
NOT_CODE = re.compile(r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`[^`]*`|//.*|/\*(?s:.*?)\*/""")


@dataclass(frozen=True)
class Listing:
    """`function` contains the lines. It is empty for lines outside a function, such as a type."""

    link: links.Link
    function: str = ""
    omitted_kinds: frozenset[str] = frozenset()
    omitted_lines: frozenset[int] = frozenset()

    @property
    def numbers(self) -> set[int]:
        """The lines of the range, apart from those that are omitted by number."""
        return set(range(self.link.first, self.link.last + 1)) - self.omitted_lines

    def rows(self, lines: Sequence[str]) -> Iterator[tuple[int, bool]]:
        """Yields each row's line number, and whether the row is a gap that replaces omitted code.

        `lines` is the whole file. An omitted comment leaves no gap."""
        omitted = set(self.omitted_lines)
        if "logs" in self.omitted_kinds:
            omitted.update(_log_calls(lines))
        is_in_gap = False
        for number in range(self.link.first, self.link.last + 1):
            line = lines[number - 1]
            if "comments" in self.omitted_kinds and COMMENT.match(line):
                continue
            if number not in omitted:
                is_in_gap = False
                yield number, False
            elif line.strip() and not is_in_gap:
                is_in_gap = True
                yield number, True

    def check_gaps(self, lines: Sequence[str]) -> None:
        """Rejects a gap that hides only one end of a block, or the `} else {` between two blocks.

        The visible lines would seem to run under a different condition than they do."""
        code = _code(lines)
        for (first, is_gap), (end, _) in pairwise([*self.rows(lines), (self.link.last + 1, False)]):
            if is_gap and not _is_balanced("".join(code[first - 1 : end - 1])):
                problem = f"the gap at line {first} of {self.link} has unbalanced braces"
                raise WeaveError("", None, problem, "omit a whole block, or only lines inside it")


def _code(lines: Sequence[str]) -> list[str]:
    """Returns the lines of a Go file without their strings, runes and comments."""
    return NOT_CODE.sub(lambda found: "\n" * found[0].count("\n"), "\n".join(lines)).split("\n")


def _is_balanced(code: str) -> bool:
    depths = list(accumulate(((char == "{") - (char == "}") for char in code), initial=0))
    return min(depths) == depths[-1] == 0


def _log_calls(lines: Sequence[str]) -> Iterator[int]:
    """Yields the numbers of the lines that belong to a call of a logger."""
    depth = 0
    for number, code in enumerate(_code(lines), 1):
        if depth or LOG_CALL.match(code):
            depth += code.count("(") - code.count(")")
            yield number


def numbers_in(text: str) -> set[int]:
    """Returns the lines that `12` or `12-15` names, or no lines for any other text."""
    found = RANGE.fullmatch(text.strip())
    return set(range(int(found[1]), int(found[2] or found[1]) + 1)) if found else set()


def parse(argument: str, without: str = "") -> Listing:
    """Parses `Receiver.function file.go#L10-L20`, in which the function is optional, and the option
    `without`, such as `comments logs 12-15`."""
    function, _, target = " ".join(argument.split()).rpartition(" ")
    link = links.parse(target)
    if not link.first or " " in function:
        remedy = "write `Receiver.function file.go#L10-L20`"
        raise WeaveError("", None, f"`{argument}` is not a range of lines", remedy)
    words, omitted = set(without.split()), set()
    for word in sorted(words.difference(KINDS)):
        named = numbers_in(word)
        if not named or min(named) < link.first or max(named) > link.last:
            remedy = f"write {', '.join(KINDS)} or lines of {link.location}"
            raise WeaveError("", None, f"`{word}` cannot be omitted from this listing", remedy)
        omitted |= named
    shown = Listing(link, function, frozenset(words.intersection(KINDS)), frozenset(omitted))
    if len(shown.numbers) > MAX_LINES:
        raise WeaveError("", None, f"{link} has more than {MAX_LINES} lines", "show fewer lines")
    return shown
