"""Registers the checks of the tools and of the reader's own tree."""

from book.checks import (
    first_checks,
    installed,
    own,
    own_distances,
    own_run,
    python_tests,
    symbols,
    variants,
    weave_commands,
)
from book.checks.default import LAST_BUILD
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, TREE, WEAVE
from book.checks.registrations.common import long_check
from book.exercises import releases


def of_tools(exercises: tuple[str, ...]) -> list[Check]:
    return [
        long_check(
            "equal",
            "guarded and clean trees preprocess to the same text",
            weave_commands.check_trees_equal,
            TREE + WEAVE,
            tools="stages",
        ),
        long_check(
            "symbols",
            "the incremental symbol index equals a Doxygen run over each whole stage",
            symbols.check,
            TREE + WEAVE,
            tools="excerpts",
        ),
        long_check(
            "weave-tests",
            "unit tests of weave, which extracts stages and excerpts",
            python_tests.weave_tests,
            WEAVE,
            depth=Depth.DEEP,
            has_tests=True,
        ),
        long_check(
            "command-tests",
            "unit tests of tools/book, which implements ./book",
            python_tests.command_tests,
            BOOK + ("book", "README.md", "CONTRIBUTING.md", "pyproject.toml", ".ci", ".github"),
            tools="tool-tests",
            after=(LAST_BUILD,),
            has_tests=True,
            depth=Depth.PUSH,
        ),
        long_check(
            "installed",
            "FetchContent, find_package, the .deb, the tarball and the manual's counter all work",
            installed.check,
            BOOK,
            needs=("book", "shipped"),
            after=("pages",),  # which writes files that the packaged site includes
        ),
        long_check(
            "shipped",
            "the optimised packages build, and clang links their libraries",
            installed.shipped,
            (*TREE, "tools/package", "tools/book/packing"),
        ),
        long_check(
            "released-api",
            "the last release's manual, and a program that uses all its headers, still build",
            installed.released_api,
            (*TREE, "tools/package", "tools/book/packing", "docs/changes.rst"),
        ),
        long_check(
            "site-tests",
            "the Sphinx extensions render valid input and reject invalid input",
            python_tests.site_tests,
            BOOK,
            depth=Depth.DEEP,
            has_tests=True,
        ),
        long_check(
            "grading",
            "honest and cheating submissions are graded correctly",
            python_tests.grading,
            BOOK + ("book",),
            after=(LAST_BUILD,),
            tools="grading",
            has_tests=True,
        ),
        long_check(
            "worksheet",
            "marks and feedback survive Moodle's export and import; a part of the check grading",
            python_tests.worksheet,
            BOOK + ("book",),
            tools="grading",
            has_tests=True,
            depth=Depth.PUSH,
        ),
        long_check(
            "project-class",
            "Raft projects in four languages get marks that are right or listed for review",
            python_tests.project_class,
            ("tools/book", "tools/raftcheck", "exercises/evening", "book"),
            tools="project-grading",
            has_tests=True,
        ),
        long_check(
            "first-checks",
            "solutions pass in the small tree that ./book check builds for a reader",
            first_checks.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", "tools/judge"),
        ),
        long_check(
            "variants",
            "the seeded variants of programs and compositions work, and differ between seeds",
            variants.check,
            TREE + WEAVE + ("exercises", "tools/book/grading"),
            after=exercises,  # which build the libraries and the scenario runners
        ),
        long_check(
            "own",
            "a ./book own tree compiles with stubs and, once filled in, matches the book at every "
            "stage",
            own.check,
            TREE + WEAVE + ("tools/book/own", "exercises"),
            after=(LAST_BUILD,),
        ),
    ]


def of_own_clusters() -> list[Check]:
    inputs = TREE + WEAVE + ("chapters", "tools/book/own", "tools/book/cluster")
    return [
        long_check(
            "own-run",
            "./book own run keeps a key at COMMIT, and reports stubs and violated invariants",
            own_run.one_stage,
            inputs,
            depth=Depth.PUSH,
        ),
        long_check(
            "own-run-stages",
            "./book own run works at every stage from ELECTION to THREE_PROCESSES",
            own_run.every_stage,
            inputs,
        ),
        long_check(
            "own-run-released",
            "./book own run starts the trees of each release since 1.2.0, and changes none",
            own_run.released_trees,
            (*inputs, releases.TABLE),
        ),
        long_check(
            "own-distances",
            "the functions and hours on the page about ./book own are current",
            own_distances.check,
            (*inputs, own_distances.PAGE),
            tools="excerpts",
        ),
    ]
