"""The content of the directive `supporting`: files that a chapter lists instead of teaching."""

import re
from collections.abc import Sequence
from dataclasses import dataclass

from weave.errors import WeaveError
from weave.story import Stage
from weave.trees.history import History

ROW = re.compile(r"(?P<files>code/\S+?(?: code/\S+?)*):(?: +(?P<text>.*))?")
# A line that has only paths, and whose list of files continues on the next line.
CONTINUED = re.compile(r"^(code/[^\s:]+(?: code/[^\s:]+)*)\n(?=code/)", re.MULTILINE)


@dataclass
class Row:
    """Files, each with the last stage of the chapter that changes it, and what they do."""

    files: dict[str, Stage]
    text: str


def rows(content: Sequence[str], history: History, stages: Sequence[Stage]) -> list[Row]:
    """Parses lines of the form `code/a.hpp code/a.cpp: What they do.`"""
    changed = {file: stage for stage in stages for file in history.changed_files(stage)}
    found: list[Row] = []
    text = "\n".join(filter(None, map(str.strip, content)))
    for line in CONTINUED.sub(r"\1 ", text).splitlines():
        if match := ROW.fullmatch(line):
            files = match["files"].split()
            if unknown := [file for file in files if file not in changed]:
                problem = f"this chapter does not change {unknown[0]}"
                raise WeaveError("", None, problem, "correct the path or remove the row")
            found.append(Row({file: changed[file] for file in files}, match["text"] or ""))
        elif found and not line.startswith("code/"):
            found[-1].text = f"{found[-1].text} {line}".strip()
        else:
            found.append(Row({}, ""))
            break
    if not found or not all(row.files and row.text for row in found):
        remedy = "write each row as `code/dir/file.hpp: What it does.`"
        raise WeaveError("", None, "a row of supporting code lacks a file or a text", remedy)
    return found
