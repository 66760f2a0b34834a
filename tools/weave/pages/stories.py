"""Reads the committed recording of a chapter's story. book/scenes/stories.py writes it."""

import json
import re
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from weave.errors import WeaveError, did_you_mean

FOLDER = "examples"
REWRITE = "run ./book test --only story-{slug} --rewrite"
HARMFUL_RUN = re.compile(r"^TEST(?:_F)?\(Example, (\w+)\) \{ +// shows harm$", re.MULTILINE)


@dataclass(frozen=True)
class Values:
    line: str  # a piece of the line under which the values appear
    cases: list[tuple[str, str]]  # a label and the values, for each recorded execution


def recording_path(root: Path, slug: str) -> Path:
    return root / FOLDER / f"{slug}.json"


def values(root: Path, slug: str, name: str) -> Values:
    found = _record(root, slug, "values", name)
    return Values(found["line"], [(label, text) for label, text in found["cases"]])


def picture(root: Path, slug: str, name: str) -> dict[str, Any]:
    """Returns a diagram in the format of docs/contributing/pictures.rst."""
    return _record(root, slug, "pictures", name)


def record_name(name: str, attempt: str) -> str:
    return f"{name}.{attempt}" if attempt else name


def output(root: Path, slug: str, run: str, attempt: str) -> list[str]:
    """Returns what a run of the example prints, with an attempt or with the real code."""
    return list(_record(root, slug, "outputs", record_name(run, attempt))["lines"])


def shows_harm(root: Path, slug: str, run: str) -> bool:
    """Whether a run plays a mistake of its own, and so expects harm even with correct code."""
    source = root / FOLDER / f"{slug}.cpp"
    tests = HARMFUL_RUN.findall(source.read_text(encoding="utf-8")) if source.exists() else []
    return run.replace("-", "") in map(str.lower, tests)


def _record(root: Path, slug: str, kind: str, name: str) -> dict[str, Any]:
    file, remedy = f"{FOLDER}/{slug}.json", REWRITE.format(slug=slug)
    try:
        records = json.loads(recording_path(root, slug).read_text(encoding="utf-8"))[kind]
    except OSError, ValueError, KeyError:
        raise WeaveError(file, None, "the recording is missing or damaged", remedy) from None
    if name not in records:
        problem = f"the example records no {kind} named {name}"
        raise WeaveError(file, None, problem, did_you_mean(name, records, remedy))
    return dict(records[name])
