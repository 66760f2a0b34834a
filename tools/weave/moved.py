"""Reads tools/package/moved.toml: the files and C++ names that have moved since their release."""

import tomllib
from dataclasses import dataclass, field
from functools import cache
from pathlib import Path

from weave.errors import WeaveError

TABLE = Path(__file__).parents[1] / "package" / "moved.toml"
RENAMES = ("type", "template", "function", "constant")
KEYS = ("to", "using", *RENAMES)


@dataclass
class Moved:
    # The new path of each old path, such as "code/kv/desk.hpp". An old header may still exist,
    # if only some of its declarations have moved.
    paths: dict[str, str] = field(default_factory=dict)
    # For each old header, the new qualified name of each old qualified name, such as "kv::Desk".
    names: dict[str, dict[str, str]] = field(default_factory=dict)
    # For each file, by its current path, the new spelling of identifiers that are not public.
    private: dict[str, dict[str, str]] = field(default_factory=dict)
    # The new qualified name of each function that was renamed or has moved to another class.
    functions: dict[str, str] = field(default_factory=dict)

    def former_paths(self, path: str) -> list[str]:
        return [old for old, new in self.paths.items() if new == path]


@cache
def load(table: Path = TABLE) -> Moved:
    sections = tomllib.loads(table.read_text(encoding="utf-8"))
    moved = Moved({f"code/{a}": f"code/{b}" for a, b in sections.pop("sources", {}).items()})
    moved.private = {f"code/{path}": names for path, names in sections.pop("private", {}).items()}
    sources = dict(moved.paths)
    moved.functions = sections.pop("functions", {})
    for header, section in sections.items():
        for key in sorted(section.keys() - KEYS):
            remedy = "use one of " + ", ".join(KEYS)
            raise WeaveError(str(table), None, f"{header} has the unknown key {key}", remedy)
        if section.get("to"):
            moved.paths[f"code/{header}"] = f"code/{section['to'][0]}"
        names = {name.rpartition("::")[2]: name for name in section.get("using", [])}
        for kind in RENAMES:
            names |= section.get(kind, {})
        namespace = header.partition("/")[0]
        moved.names[f"code/{header}"] = {f"{namespace}::{old}": new for old, new in names.items()}
    for old, new in moved.paths.items():
        for _ in sources:  # a file may have moved again
            new = sources.get(new, new)
        moved.paths[old] = new
    return moved
