"""The parts of a function page that come from etcd's source: the Go, and the log lines."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby

from bookext import symptoms
from bookext.functions import Branch, Function
from weave.errors import WeaveError
from weave.etcd import files
from weave.pages.words import _

LONG_COMMENT_LINES = 15  # a comment of this length is folded
LEVEL = "Debug|Info|Warn|Error|Fatal|Panic"
LOG_CALL = re.compile(rf'(?<!fmt)\.({LEVEL})(?:ing)?f?\(\s*"((?:\\.|[^"\\])+)"')
# etcd's package traceutil logs a slow operation at the level info, with the message "trace".
TRACE_CALL = re.compile(r"\.Log(?:AllSteps)?IfLong\(")
FORMAT_VERB = re.compile(r"%[+#.\d]*[a-zA-Z]")


@dataclass(frozen=True)
class LogLine:
    level: str
    message: str  # with an ellipsis for each value
    number: int  # of the line on which the call starts
    branch: Branch

    def is_linked_from(self, entry: symptoms.Entry) -> bool:
        path = self.branch.link.path
        return any(
            one.path == path and one.first <= self.number <= one.last for one in entry.sources
        )


def check(function: Function, file: files.File) -> None:
    """Raises an error unless the page's range is the whole declaration, and has the fields."""
    found = [(one.first, one.last) for one in file.declarations() if one.name == function.name]
    if found != [(function.link.first, function.link.last)]:
        place = "at lines {}-{}".format(*found[0]) if found else "not in that file"
        problem = f"{function.name} is {place}"
        raise WeaveError(f"{function.page}.rst", None, problem, "correct the page's ranges")
    for branch in function.branches:
        lines = file.text.split("\n")[branch.link.first - 1 : branch.link.last]
        words = {word for line in lines for word in re.findall(r"\w+", line.partition("//")[0])}
        if missing := [name for name in branch.fields if name not in words]:
            problem = f"{branch.link} has no field {missing[0]}"
            raise WeaveError(f"{function.page}.rst", None, problem, "correct :fields:")


def log_lines(function: Function, file: files.File) -> Iterator[LogLine]:
    lines = file.text.split("\n")
    for branch in function.branches:
        text = "\n".join(lines[branch.link.first - 1 : branch.link.last])
        calls = [(call.start(), call[1].lower(), call[2]) for call in LOG_CALL.finditer(text)]
        calls += [(call.start(), "info", "trace") for call in TRACE_CALL.finditer(text)]
        for offset, level, message in sorted(calls):
            number = branch.link.first + text.count("\n", 0, offset)
            yield LogLine(level, FORMAT_VERB.sub("…", message), number, branch)


def figure(branch: Branch, file: files.File, coloured: list[str]) -> str:
    """Returns the HTML of a branch's Go. Its rows have the markup of the source pane's rows."""
    lines, last = file.text.split("\n"), branch.link.last
    while last > branch.link.first and not lines[last - 1].strip():
        last -= 1

    def row(number: int) -> str:
        html = coloured[number - 1]
        tabs = len(html) - len(html.lstrip("\t"))
        classes = "etcd-line is-marked" if number in branch.deciding else "etcd-line"
        attributes = f'class="{classes}" data-n="{number}" style="--tabs:{tabs}"'
        return f"<div {attributes}><i>{html[:tabs]}</i>{html[tabs:]}\n</div>"

    body = ""
    numbers = range(branch.link.first, last + 1)
    for is_comment, run in groupby(numbers, lambda n: lines[n - 1].lstrip().startswith("//")):
        rows = list(map(row, run))
        if is_comment and len(rows) >= LONG_COMMENT_LINES:
            title = _("etcd’s comment, {count} lines", count=len(rows))
            rows = [f"<details><summary>{title}</summary>", *rows, "</details>"]
        body += "".join(rows)
    focusable = f'tabindex="0" role="group" aria-label="{branch.link.location}"'  # for names.js
    code = f'<div class="branch-go highlight" {focusable}>{body}</div>'
    return f'<figure class="excerpt x-etcd" data-file="{file.path}">{code}</figure>'
