"""The expected seconds of each check with empty caches, and the measurements of this clone.

Costs order the checks of a run and balance the shards of `--all`. They never select a check."""

import json
from collections.abc import Collection, Mapping
from pathlib import Path

from book.common.paths import BUILD, ROOT, in_repository
from book.common.refusal import Refusal
from weave.files import write_if_changed

EXPECTED = ROOT / ".ci" / "costs.json"
MEASURED = BUILD / "test" / "seconds.json"
# Seconds assumed for a check without a recorded cost, by the first word of its name.
DEFAULTS = {"stage": 90, "exercises": 40, "outputs": 10, "breaks": 20, "story": 20}
DEFAULT = 60


def expected() -> dict[str, float]:
    try:
        return _read(EXPECTED)
    except (OSError, ValueError) as error:
        name = in_repository(EXPECTED)
        raise Refusal(f"cannot read {name}: {error}", f"restore it: git checkout {name}") from None


def default(name: str) -> float:
    return DEFAULTS.get(name.partition("-")[0], DEFAULT)


def measured() -> dict[str, float]:
    try:
        return _read(MEASURED)
    except OSError, ValueError:
        return {}


def note(name: str, seconds: float) -> None:
    """Stores one measurement. Those of other checks stay, so that several runs add up."""
    _write(MEASURED, measured() | {name: round(seconds, 1)})


def record(names: Collection[str]) -> int:
    """Copies the measurements to the committed file, drops the entries of checks that are not in
    `names`, and returns the number of measurements copied."""
    new = {name: max(1, round(took)) for name, took in measured().items() if name in names}
    if not new:
        raise Refusal("no check has been measured in this clone", "run ./book test first")
    _write(EXPECTED, {name: cost for name, cost in expected().items() if name in names} | new)
    return len(new)


def _read(file: Path) -> dict[str, float]:
    data = json.loads(file.read_text(encoding="utf-8"))
    if not isinstance(data, dict) or not all(isinstance(v, int | float) for v in data.values()):
        raise ValueError("it must map check names to seconds")
    return data


def _write(file: Path, seconds: Mapping[str, float]) -> None:
    write_if_changed(file, json.dumps(seconds, indent=2, sort_keys=True) + "\n")
