"""`./book test --deep`: all the rest, which has to hold before a change lands."""

from __future__ import annotations

from functools import partial

from book.checks import (
    api,
    chinese,
    cluster,
    code,
    compiler,
    conformance,
    etcd_names,
    exam,
    exploration,
    incidents,
    insertion,
    installed,
    own,
    pages,
    paper,
    player,
    pypi,
    python_tests,
    simulation,
    style,
    verdicts,
    wasm,
    weave_commands,
)
from book.checks.outcome import Check
from book.checks.places import BOOK, DRAWS, JUDGES, PLAYS, TREE, WEAVE

_deep = partial(Check, deep=True, tools="deep")
PAGES_COMPILER = ("exercises", "tools/book/wasm", *PLAYS, "package-lock.json")


def checks(stages: list[str]) -> list[Check]:
    last = stages[-1]
    return [
        *_of_tools(),
        *style.checks(deep=True),
        *_of_the_node(last),
        *_of_members(),
        *_of_the_api(),
        *_beside_etcd(last),
        *_in_webassembly(last),
        *_of_words(stages),
        *_of_pages(),
    ]


def _of_tools() -> list[Check]:
    return [
        _deep(
            "equal",
            "guarded and clean trees preprocess to the same text",
            weave_commands.equal,
            TREE + WEAVE,
            weight=0.2,
        ),
        _deep(
            "weave-tests",
            "the story mechanism cuts stages and excerpts where it should",
            python_tests.weave_tests,
            WEAVE,
            weight=0.3,
        ),
        _deep(
            "command-tests",
            "./book does what its help says, and refuses with a reason",
            python_tests.command_tests,
            BOOK + ("book", "README.md", "CONTRIBUTING.md"),
            weight=3.6,
        ),
        _deep(
            "installed",
            "FetchContent, find_package, the .deb and the tarball each do their job",
            installed.check,
            BOOK,
            after=("pages",),  # which writes what its pages take along
            weight=3,
        ),
        _deep(
            "site-tests",
            "the pages' extensions draw and refuse what they should",
            python_tests.site_tests,
            BOOK,
            weight=0.4,
        ),
        _deep(
            "grading",
            "submissions of all kinds, honest and not, are marked as they should be",
            python_tests.grading,
            BOOK + ("book",),
            weight=3.2,
        ),
        _deep(
            "own",
            "a tree of one's own becomes the book's at every stage, and compiles with its holes",
            own.check,
            TREE + WEAVE + ("tools/book/own", "exercises"),
            weight=1,
        ),
    ]


def _of_the_node(last: str) -> list[Check]:
    return [
        _deep(
            "every-source",
            "at every stage, the tests and programs of earlier ones compile without a warning, too",
            code.every_source,
            TREE + WEAVE + ("chapters", "exercises"),
            weight=4,
        ),
        _deep(
            "optimised",
            f"{last} by g++: its rooms optimised, every source read without a warning",
            code.optimised,
            TREE + WEAVE,
            weight=4.3,
        ),
        _deep(
            "asan",
            f"{last} touches no memory that is not its own, and does nothing undefined",
            code.asan,
            TREE + WEAVE,
            weight=5.8,
        ),
        _deep(
            "fuzz",
            "the readers of messages, streams, files and texts stand bytes of all kinds",
            code.fuzz,
            TREE + WEAVE,
            after=("asan",),
            weight=0.8,
        ),
        _deep(
            "tsan",
            f"{last} has no data race, also when its threads are pressed",
            code.tsan,
            TREE + WEAVE,
            weight=2.5,
        ),
        _deep(
            "exploration",
            "small programs of threads hold in every order with two preemptions",
            exploration.check,
            TREE + WEAVE + ("tools/book/exploration",),
            weight=0.9,
        ),
        _deep(
            "simulation",
            "10,000 clusters under faults keep what Raft promises",
            simulation.check,
            TREE + WEAVE + ("tools/book/simulation",),
            after=("optimised",),
            weight=0.5,
        ),
    ]


def _of_members() -> list[Check]:
    return [
        _deep(
            "power-cuts",
            f"after {code.POWER_CUTS:,} power cuts, every member comes back",
            code.power_cuts,
            TREE + WEAVE,
            after=("optimised",),
            weight=0.2,
        ),
        _deep(
            "cluster",
            f"three processes, killed {cluster.BLOWS} times while clients write, lose nothing",
            cluster.check,
            TREE + WEAVE + ("tools/book/cluster",),
            after=("power-cuts",),
            weight=0.7,
        ),
        _deep(
            "outages",
            "nor do members whose disks lose their power, or that are cut off",
            cluster.outages_check,
            TREE + WEAVE + ("tools/book/cluster",),
            # It makes networks, and browsers give up what they load when one comes or goes.
            after=("cluster", "firefox"),
            weight=1,
        ),
        _deep(
            "update",
            "members are updated one by one from an earlier program, and then refuse that one",
            cluster.update_check,
            TREE + WEAVE + ("tools/book/cluster",),
            after=("cluster",),
            weight=1.5,
        ),
        _deep(
            "seat",
            "a witness votes among real etcds, leads, dies, comes back, and saves one of them",
            cluster.seat_check,
            TREE + WEAVE + ("tools/book/cluster",),
            after=("cluster",),
            weight=2.4,
        ),
        _deep(
            "hashkv",
            "a real etcd has the hashes that the tests of a store with revisions expect",
            cluster.hashkv_check,
            ("code/mvcc/hashes_test.hpp", "tools/book/cluster"),
            weight=0.2,
        ),
    ]


def _of_the_api() -> list[Check]:
    return [
        _deep(
            "api",
            "raftetcd answers as real etcds do, reads their logs, and exchanges files with them",
            api.check,
            TREE + WEAVE + ("tools/book/api", "tools/book/cluster"),
            after=("seat",),  # which builds them
            weight=1.2,
        ),
        _deep(
            "api-clients",
            "clients for Python and Node, and Patroni, work with it; by name, Kubernetes' too",
            api.clients_check,
            TREE + WEAVE + ("tools/book/api", "tools/book/cluster"),
            after=("cluster",),
            weight=0.4,
        ),
        _deep(
            "api-faults",
            "members of raftetcd that are killed, paused and wiped lose no write, event or lease",
            api.faults_check,
            TREE + WEAVE + ("tools/book/cluster",),
            after=("api",),
            weight=0.4,
        ),
    ]


def _beside_etcd(last: str) -> list[Check]:
    return [
        _deep(
            "conformance",
            "in 2,000 random conversations, our node says what etcd's raft says",
            conformance.check,
            TREE + WEAVE + ("tools/book/conformance", "docs/reference"),
            after=(f"stage-{last}",),
            weight=1.3,
        ),
        _deep(
            "etcd-files",
            f"{conformance.STORIES} logs with snapshots: etcd's packages and ours write the same",
            conformance.files_check,
            TREE + WEAVE + ("tools/book/conformance",),
            after=("conformance",),
            weight=1,
        ),
        _deep(
            "etcd-peers",
            f"{conformance.LETTERS:,} messages reach a peer with etcd's transport, and come back",
            conformance.transport_check,
            TREE + WEAVE + ("tools/book/conformance",),
            after=("etcd-files",),
            weight=0.2,
        ),
        _deep(
            "etcd-names",
            "files, functions and tests of etcd's that pages name are in its Go modules",
            etcd_names.check,
            BOOK,
            after=("conformance",),
            weight=0.1,
        ),
    ]


def _in_webassembly(last: str) -> list[Check]:
    return [
        _deep(
            "wasm",
            "the pure core in WebAssembly says what it says natively",
            wasm.check,
            TREE + WEAVE + ("tools/book/wasm", "tools/book/conformance"),
            after=(f"stage-{last}",),
            weight=0.2,
        ),
        _deep(
            "player",
            "what plays on pages plays the same runs, pictures and files under Node",
            player.check,
            TREE + WEAVE + ("tools/book/wasm", *PLAYS),
            after=("wasm",),
            weight=0.8,
        ),
        _deep(
            "verdicts",
            "an exercise in the page gets the terminal's verdict",
            verdicts.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", *PLAYS),
            after=("wasm",),
            weight=1,
        ),
        _deep(
            "compiler",
            "the pages' compiler and the parts of exercises: the same each time, and small",
            compiler.check,
            TREE + WEAVE + PAGES_COMPILER,
            weight=5,
        ),
        _deep(
            "compiled",
            "exercises in C++ in the page: its compiler leads to the terminal's verdict",
            verdicts.compiled,
            TREE + WEAVE + PAGES_COMPILER,
            after=("exercises", "compiler"),
            weight=6.4,
        ),
    ]


def _of_words(stages: list[str]) -> list[Check]:
    return [
        _deep(
            "breaks",
            "a line that a page breaks lets the test fail that the page names",
            weave_commands.breaks,
            TREE + WEAVE + ("chapters",),
            after=tuple(f"stage-{name}" for name in stages),  # whose objects it shares
            counts=weave_commands.of_commands,
            weight=3,
        ),
        _deep(
            "exam",
            "the nodes answer the exam's questions, whatever numbers they have",
            exam.check,
            TREE + WEAVE + ("docs/teaching/exam", "tools/book/teaching", *JUDGES),
            after=("scenes",),
            weight=0.1,
        ),
        _deep(
            "incidents",
            "the lab's logs are what the nodes say, and chapters say what it quotes",
            incidents.check,
            TREE + WEAVE + ("chapters", "docs/teaching/incidents", "tools/book/teaching", *DRAWS),
            after=("exam",),  # which builds the same program
            weight=0.1,
        ),
    ]


def _of_pages() -> list[Check]:
    return [
        _deep(
            "pypi",
            "current Sphinx, Breathe and Furo can be had",
            pypi.check,
            ("tools/book", "requirements.txt"),
            weight=0.3,
        ),
        _deep(
            "insertion",
            "a chapter inserted in the middle builds with PyPI's Sphinx, and numbers follow",
            insertion.check,
            BOOK,
            after=("scenes", "pypi"),
            weight=1.6,
        ),
        _deep(
            "pages",
            "every page in Chromium: light, dark, narrow, by keyboard, without scripts",
            pages.pages,
            BOOK,
            after=("compiler",),
            weight=12,
        ),
        _deep(
            "catalogues",
            "translations keep the code, links and numbers of their English",
            chinese.catalogues,
            ("locale", "tools/book/translation", *WEAVE),
            weight=0.1,
        ),
        _deep(
            "chinese",
            "the Chinese pages are built, linked, searched and played in Chromium",
            chinese.check,
            (*BOOK, "locale"),
            after=("pages", "pypi"),
            weight=1.5,
        ),
        _deep(
            "firefox",
            "a scene and an exercise play in another browser",
            pages.firefox,
            BOOK,
            after=("pages",),
            weight=0.5,
        ),
        _deep(
            "paper",
            "a chapter as PDF and EPUB: true page numbers, every hint and line, no empty page",
            paper.check,
            BOOK,
            after=("book", "pages"),  # which write the pages that it reads
            weight=0.6,
        ),
    ]
