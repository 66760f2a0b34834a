"""Stores a sample of mutants and their test results as a JSON file.

The file is in build/ during a run, and in samples/ once it has been saved.
"""

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.lab.mutation.verdict import Verdict
from weave.files import write_if_changed

SAVED = Path(__file__).with_name("samples")
WORKING = BUILD / "mutants"


@dataclass
class Record:
    seed: int
    drawn_with: str  # the options that drew the sample
    sites: int  # the number of mutants that the sample was drawn from
    files: dict[str, str]  # the sample: each mutant's file, by the mutant's ID
    dropped: list[str] = field(default_factory=list)  # drawn mutants that did not compile
    verdicts: dict[str, Verdict] = field(default_factory=dict)
    # For each mutant's result, a digest of the test programs and the time limit that produced it.
    inputs: dict[str, str] = field(default_factory=dict)
    commit: str = ""  # at which all mutants of the sample exist; empty if unknown

    def write(self, folder: Path) -> None:
        """Writes one line per mutant, so that a diff shows which results changed."""
        lines = []
        for name, file in sorted(self.files.items()):
            entry: dict[str, object] = {"file": file}
            if name in self.verdicts:
                entry |= {"inputs": self.inputs[name], "verdict": asdict(self.verdicts[name])}
            lines.append(f"{json.dumps(name)}: {json.dumps(entry)}")
        keys = ("seed", "commit", "drawn_with", "sites", "dropped")
        head = {key: getattr(self, key) for key in keys}
        text = json.dumps(head)[:-1] + ', "mutants": {\n' + ",\n".join(lines) + "\n}}\n"
        write_if_changed(path_of(self.seed, folder), text)


def path_of(seed: int, folder: Path) -> Path:
    return folder / f"seed-{seed}.json"


def _parse(path: Path) -> Record:
    try:
        data = json.loads(path.read_text("utf-8"))
        record = Record(data["seed"], data["drawn_with"], data["sites"], {}, data["dropped"])
        record.commit = data.get("commit", "")
        for name, entry in data["mutants"].items():
            record.files[name] = entry["file"]
            if result := entry.get("verdict"):
                record.verdicts[name] = Verdict(**result | {"flaky": tuple(result["flaky"])})
                record.inputs[name] = entry["inputs"]
    except ValueError, KeyError, TypeError, AttributeError:
        raise Refusal(f"{shown(path)} is damaged", "restore the file, or delete it") from None
    return record


def read(seed: int, folder: Path) -> Record | None:
    path = path_of(seed, folder)
    return _parse(path) if path.exists() else None


def all_saved() -> list[Record]:
    return [_parse(path) for path in sorted(SAVED.glob("seed-*.json"))]


def latest(seed: int) -> Record | None:
    """Returns this checkout's results, unless the saved sample of the seed has other mutants."""
    saved, working = read(seed, SAVED), read(seed, WORKING)
    return working if working and (not saved or working.files == saved.files) else saved
