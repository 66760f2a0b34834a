"""Registers the checks of raftcheck."""

from book.checks import (
    arm64,
    raftcheck,
    raftcheck_adapters,
)
from book.checks.outcome import Check
from book.checks.places import CHECKER, TREE, WEAVE
from book.checks.registrations.common import long_check


def of_raftcheck() -> list[Check]:
    return [
        long_check(
            "raftcheck",
            "raftcheck finds planted mistakes, names beginners' accidents and leaves no process",
            raftcheck.check,
            raftcheck.INPUTS,
            has_tests=True,
        ),
        long_check(
            "raftcheck-detection",
            "raftcheck passes correct nodes in long runs, and finds and shrinks planted mistakes",
            raftcheck.detection,
            raftcheck.INPUTS,
            after=("raftcheck",),  # which builds the tests
        ),
        long_check(
            "raftcheck-adapters",
            "raftcheck passes our RawNode and etcd-io/raft in up to 10,000 schedules each",
            raftcheck_adapters.check,
            (*raftcheck.INPUTS, *TREE),
        ),
        long_check(
            "raftcheck-starters",
            "raftcheck's starters build and fail their first milestone, and their glues agree",
            raftcheck.starters,
            (*raftcheck.INPUTS, "book", "tools/book/cli/raftcheck.py"),
        ),
        long_check(
            "raftcheck-go-lab",
            "raftcheck runs a threaded Go Raft unchanged and deterministically",
            raftcheck.go_lab,
            raftcheck.INPUTS,
        ),
        long_check(
            "raftcheck-fuzz",
            "raftcheck's parsers of a node's output and of a saved schedule survive fuzzing",
            raftcheck.fuzz,
            raftcheck.INPUTS,
            tools="sanitizers",
        ),
        long_check(
            "arm64",
            "the pure modules, raftcheck and handouts work on arm64, under emulation",
            arm64.check,
            (*raftcheck.INPUTS, *TREE, *CHECKER, *WEAVE, "exercises", "tools/book", "book"),
            tools="arm64",
            has_tests=True,
        ),
    ]
