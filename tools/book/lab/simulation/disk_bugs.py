"""`./book bugs --disk`: measures whether the tests of the log, the snapshots and the server detect
bugs planted in the storage code."""

from book.common import terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.common.tables import aligned
from book.cpp import programs
from book.lab.simulation import bugs

CATALOGUE = ROOT / "code" / "sim" / "disk_bugs.toml"
TABLE = ROOT / "chapters" / "measured" / "disk_bugs.txt"
# Lowest layer first, because its tests locate a bug most precisely.
MODULES = ("fs", "wal", "snap", "server")


def run(rewrite: bool) -> None:
    planted = bugs.catalogue(CATALOGUE)
    with terminal.Step(f"Building four programs with {len(planted)} injected bugs") as step:
        bugs.prepare(planted)
        tests = [
            programs.build(bugs.TREE, bugs.TREE / "t", f"{module}_test", step.at)
            for module in MODULES
        ]
    found = []
    with terminal.Step("Testing each bug") as step:
        for number, bug in enumerate(planted, 1):
            step.at(number, len(planted), bug.name)
            failures = (bugs.first_failure(program, number) for program in tests)
            found.append((bug.name, next(filter(None, failures), "not detected")))
    text = "\n".join(aligned([("bug", "fails in"), *found], left={0, 1}))
    terminal.line(text)
    if rewrite:
        TABLE.write_text(text + "\n", "utf-8")
    if undetected := [name for name, test in found if test == "not detected"]:
        raise Refusal(
            f"{len(undetected)} of {len(planted)} bugs were not detected: " + "; ".join(undetected)
        )
