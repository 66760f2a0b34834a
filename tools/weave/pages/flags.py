"""Reads the flag table and the help texts from the C++ sources, for the manual's list of flags.

The check `configuration` compares the result with what raftetcd does with each flag.
"""

import ast
import re
from dataclasses import dataclass
from pathlib import Path

from weave.errors import WeaveError

FOLDER = "code/raftdaemon"
TABLE = f"{FOLDER}/flag_table.cpp"
LITERAL = r'"(?:[^"\\]|\\.)*"'
TEXT = rf"(?:{LITERAL}\s*)+"  # the compiler joins adjacent literals
ADVICE = re.compile(rf"FlagAdvice (\w+)\{{\s*({TEXT})(?:,\s*({TEXT}))?\}}")
ROW = re.compile(
    rf'\{{"([\w-]+)",\s*k(\w+),\s*k(Implemented|Ignored|Rejected),\s*(\w+)(?:,\s*({TEXT}))?\}}'
)
HELP_ARRAY = re.compile(r"FlagHelp \w+\[\] = \{(.*?)^\};", re.S | re.M)
HELP = re.compile(
    rf'\{{"([\w-]+)",\s*{TEXT},\s*({TEXT})(?:,\s*{TEXT}(?:,\s*Program::(\w+))?)?\}}', re.S
)


@dataclass(frozen=True)
class Flag:
    name: str
    status: str  # "implemented", "ignored" or "rejected"
    text: str  # the help of an implemented flag, or else the reason
    remedy: str
    satisfied: tuple[str, ...]  # the values that are accepted without a message
    kind: str = "Text"  # or "Bool", "Duration" or "Number"

    @property
    def variable(self) -> str:
        return "ETCD_" + self.name.upper().replace("-", "_")


def sources(root: Path) -> list[Path]:
    return sorted(path for path in (root / FOLDER).glob("*.?pp") if "_test" not in path.name)


def _joined(literals: str) -> str:
    return "".join(ast.literal_eval(each) for each in re.findall(LITERAL, literals))


def _help_texts(root: Path) -> dict[str, str]:
    """As in --help, the first row that applies to raftetcd describes a flag."""
    found: dict[str, str] = {}
    for path in sources(root):
        for array in HELP_ARRAY.findall(path.read_text(encoding="utf-8")):
            for name, description, only in HELP.findall(array):
                if only in ("", "Etcd"):
                    found.setdefault(name, _joined(description))
    return found


def flags(root: Path) -> list[Flag]:
    """Returns every row of the flag table, sorted by name."""
    table = (root / TABLE).read_text(encoding="utf-8")
    advice = {
        name: (_joined(reason), _joined(remedy)) for name, reason, remedy in ADVICE.findall(table)
    }
    help_texts, found = _help_texts(root), []
    rows = {row[0]: row[1:] for row in ROW.findall(table)}
    for name in re.findall(r'^    \{"([\w-]+)",', table, re.M):
        if name not in rows or rows[name][2] not in advice:
            raise WeaveError(TABLE, None, f"cannot read the row of --{name}", "copy another row")
        kind, status, advice_name, satisfied = rows[name]
        text, remedy = advice[advice_name]
        if status == "Implemented":
            if name not in help_texts:
                raise WeaveError(TABLE, None, f"--{name} has no help text", "add one to help.cpp")
            text, satisfied = help_texts[name], ""
        values = tuple(_joined(satisfied).split("|")) if satisfied else ()
        found.append(Flag(name, status.lower(), text, remedy, values, kind))
    return sorted(found, key=lambda flag: flag.name)
