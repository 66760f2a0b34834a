"""Registers the checks of the C++ code: compilers, sanitizers, simulations and mutants."""

from book.checks import (
    code,
    exploration,
    mutants,
    simulation,
)
from book.checks.default import LAST_BUILD
from book.checks.outcome import Check, Depth
from book.checks.places import TREE, WEAVE
from book.checks.registrations.common import OPTIMISED, long_check


def of_the_node(stages: list[str]) -> list[Check]:
    last = stages[-1]
    return [
        long_check(
            "every-source",
            "no stage has a warning, even in the tests and programs of earlier stages",
            code.every_source,
            TREE + WEAVE + ("chapters", "exercises"),
            needs=tuple(f"stage-{name}" for name in stages),
            tools="stages",
        ),
        long_check(
            OPTIMISED,
            f"the libraries of {last} compile with g++ -O2 without a warning",
            code.optimised_build,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="stages",
        ),
        long_check(
            "optimised",
            f"{last} with g++: the libraries build optimised, and no source file has a warning",
            code.optimised,
            TREE + WEAVE,
            counts=code.last_tree,
            needs=(OPTIMISED,),
            tools="stages",
        ),
        long_check(
            "asan",
            f"{last} has no memory errors and no undefined behaviour",
            code.asan,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
            has_tests=True,
        ),
        long_check(
            "fuzz",
            "the parsers of messages, streams, files and text survive fuzzing",
            code.fuzz,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
        ),
        long_check(
            "tsan",
            f"{last} has no data races, even under stress tests",
            code.tsan,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
            has_tests=True,
        ),
        long_check(
            "exploration",
            "small concurrent programs pass in every interleaving with up to two preemptions",
            exploration.check,
            TREE + WEAVE + ("tools/book/lab/exploration",),
            tools="stages",
            depth=Depth.PUSH,
        ),
        long_check(
            "simulation",
            "10,000 simulated clusters keep Raft's guarantees under faults",
            simulation.check,
            TREE + WEAVE + ("tools/book/lab/simulation",),
            needs=(OPTIMISED,),
            tools="stages",
        ),
    ]


def of_the_tests() -> list[Check]:
    return [
        long_check(
            "mutants",
            "tests kill generated mutants of one file, and kill no mutant that changes nothing",
            mutants.check,
            TREE + WEAVE + ("tools/book/lab/mutation",),
            after=(LAST_BUILD,),  # which compiles the same headers
            tools="mutants",
        ),
    ]
