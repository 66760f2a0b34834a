"""The checks of the tools, of clusters and of compatibility with etcd. They belong to `--deep`, and
take turns there unless a row sets another depth."""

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
    live_reading,
    own,
    pages,
    paper,
    player,
    pypi,
    python_tests,
    simulation,
    style,
    symbols,
    verdicts,
    wasm,
    weave_commands,
)
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, DRAWS, JUDGES, PLAYS, TREE, WEAVE
from book.checks.promised import LAST_BUILD

_deep = partial(Check, quick=False, tools="tools")
OPTIMISED = "optimised-build"
IN_BROWSERS = (
    *("glance", "pages", "firefox", "chinese", "paper", "reading"),
    *("compiled", "player", "verdicts"),
)
PAGES_COMPILER = ("exercises", "tools/book/wasm", *PLAYS, "package-lock.json")


def checks(stages: list[str], exercises: tuple[str, ...]) -> list[Check]:
    return [
        *_of_tools(),
        *style.checks(deep=True),
        *_of_the_node(stages),
        *_of_members(),
        *_of_the_api(),
        *_beside_etcd(),
        *_in_webassembly(exercises),
        *_of_words(),
        *_of_pages(),
    ]


def _of_tools() -> list[Check]:
    return [
        _deep(
            "equal",
            "guarded and clean trees preprocess to the same text",
            weave_commands.equal,
            TREE + WEAVE,
        ),
        _deep(
            "symbols",
            "the incremental symbol index equals a Doxygen run over each whole stage",
            symbols.check,
            TREE + WEAVE,
            own=("tools/weave/cpp", "tools/weave/trees"),
        ),
        _deep(
            "weave-tests",
            "the story mechanism cuts stages and excerpts where it should",
            python_tests.weave_tests,
            WEAVE,
            depth=Depth.DEEP,
        ),
        _deep(
            "command-tests",
            "./book does what its help says, and refuses with a reason",
            python_tests.command_tests,
            BOOK + ("book", "README.md", "CONTRIBUTING.md"),
            tools="deep",
            own=("book", "tools/book"),
            after=(LAST_BUILD,),
        ),
        _deep(
            "installed",
            "FetchContent, find_package, the .deb and the tarball each do their job",
            installed.check,
            BOOK,
            needs=("book",),
            after=("pages",),  # which writes what its pages take along
            own=("tools/book/packing", "CMakeLists.txt"),
        ),
        _deep(
            "site-tests",
            "the pages' extensions draw and refuse what they should",
            python_tests.site_tests,
            BOOK,
            depth=Depth.DEEP,
        ),
        _deep(
            "grading",
            "submissions of all kinds, honest and not, are marked as they should be",
            python_tests.grading,
            BOOK + ("book",),
            after=(LAST_BUILD,),
            own=("tools/book/grading", "tools/book/tests/grading"),
        ),
        _deep(
            "own",
            "a tree of one's own becomes the book's at every stage, and compiles with its holes",
            own.check,
            TREE + WEAVE + ("tools/book/own", "exercises"),
            after=(LAST_BUILD,),
        ),
    ]


def _of_the_node(stages: list[str]) -> list[Check]:
    last = stages[-1]
    return [
        _deep(
            "every-source",
            "at every stage, the tests and programs of earlier ones compile without a warning, too",
            code.every_source,
            TREE + WEAVE + ("chapters", "exercises"),
            needs=tuple(f"stage-{name}" for name in stages),
        ),
        _deep(
            OPTIMISED,
            f"the libraries of {last} compile with g++ -O2 without a warning",
            code.optimised_build,
            TREE + WEAVE,
            depth=Depth.DEEP,
            tools="stages",
        ),
        _deep(
            "optimised",
            f"{last} by g++: its rooms optimised, every source read without a warning",
            code.optimised,
            TREE + WEAVE,
            needs=(OPTIMISED,),
        ),
        _deep(
            "asan",
            f"{last} touches no memory that is not its own, and does nothing undefined",
            code.asan,
            TREE + WEAVE,
            depth=Depth.DEEP,
            tools="sanitizers",
        ),
        _deep(
            "fuzz",
            "the readers of messages, streams, files and texts stand bytes of all kinds",
            code.fuzz,
            TREE + WEAVE,
            needs=("asan",),
            tools="sanitizers",
        ),
        _deep(
            "tsan",
            f"{last} has no data race, also when its threads are pressed",
            code.tsan,
            TREE + WEAVE,
            depth=Depth.DEEP,
            tools="sanitizers",
        ),
        _deep(
            "exploration",
            "small programs of threads hold in every order with two preemptions",
            exploration.check,
            TREE + WEAVE + ("tools/book/exploration",),
        ),
        _deep(
            "simulation",
            "10,000 clusters under faults keep what Raft promises",
            simulation.check,
            TREE + WEAVE + ("tools/book/simulation",),
            needs=(OPTIMISED,),
        ),
    ]


def _of_members() -> list[Check]:
    return [
        _deep(
            "power-cuts",
            f"after {code.POWER_CUTS:,} power cuts, every member comes back",
            code.power_cuts,
            TREE + WEAVE,
            needs=(OPTIMISED,),
        ),
        _deep(
            "cluster",
            f"three processes, killed {cluster.BLOWS} times while clients write, lose nothing",
            cluster.check,
            TREE + WEAVE + ("tools/book/cluster",),
            depth=Depth.DEEP,
            needs=(OPTIMISED,),
            after=("power-cuts",),
        ),
        _deep(
            "outages",
            "nor do members whose disks lose their power, or that are cut off",
            cluster.outages_check,
            TREE + WEAVE + ("tools/book/cluster",),
            needs=(OPTIMISED,),
            # It creates networks, and a browser aborts its requests when a network comes or goes.
            after=("cluster", *IN_BROWSERS),
        ),
        _deep(
            "update",
            "members are updated one by one from an earlier program, and then refuse that one",
            cluster.update_check,
            TREE + WEAVE + ("tools/book/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "release-update",
            "raftkv and raftetcd take over the clusters and directories of release a0ba98ca",
            cluster.release_update_check,
            TREE + WEAVE + ("tools/book/cluster",),
            after=("cluster",),
        ),
        _deep(
            "seat",
            "a witness votes among real etcds, leads, dies, comes back, and saves one of them",
            cluster.seat_check,
            TREE + WEAVE + ("tools/book/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "hashkv",
            "a real etcd has the hashes that the tests of a store with revisions expect",
            cluster.hashkv_check,
            ("code/mvcc/hashes_test.hpp", "tools/book/cluster"),
        ),
    ]


def _of_the_api() -> list[Check]:
    return [
        _deep(
            "api",
            "raftetcd answers as real etcds do, reads their logs, and exchanges files with them",
            api.check,
            TREE + WEAVE + ("tools/book/api", "tools/book/cluster"),
            needs=(OPTIMISED, "seat"),  # `seat` builds the etcds
        ),
        _deep(
            "api-clients",
            "clients for Python and Node, and Patroni, work with it; by name, Kubernetes' too",
            api.clients_check,
            TREE + WEAVE + ("tools/book/api", "tools/book/cluster"),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "api-faults",
            "members of raftetcd that are killed, paused and wiped lose no write, event or lease",
            api.faults_check,
            TREE + WEAVE + ("tools/book/cluster",),
            needs=(OPTIMISED,),
            after=("api",),
        ),
    ]


def _beside_etcd() -> list[Check]:
    return [
        _deep(
            "conformance",
            "in 2,000 random conversations, our node says what etcd's raft says",
            conformance.check,
            TREE + WEAVE + ("tools/book/conformance", "docs/reference"),
            needs=(LAST_BUILD,),
        ),
        _deep(
            "etcd-files",
            f"{conformance.STORIES} logs with snapshots: etcd's packages and ours write the same",
            conformance.files_check,
            TREE + WEAVE + ("tools/book/conformance",),
            needs=(LAST_BUILD,),
            after=("conformance",),
        ),
        _deep(
            "etcd-peers",
            f"{conformance.LETTERS:,} messages reach a peer with etcd's transport, and come back",
            conformance.transport_check,
            TREE + WEAVE + ("tools/book/conformance",),
            needs=("etcd-files",),
        ),
        _deep(
            "etcd-names",
            "files, functions and tests of etcd's that pages name are in its Go modules",
            etcd_names.check,
            BOOK,
            needs=("conformance",),
        ),
    ]


def _in_webassembly(exercises: tuple[str, ...]) -> list[Check]:
    return [
        _deep(
            "wasm",
            "the pure core in WebAssembly says what it says natively",
            wasm.check,
            TREE + WEAVE + ("tools/book/wasm", "tools/book/conformance"),
            needs=(LAST_BUILD,),
        ),
        _deep(
            "player",
            "what plays on pages plays the same runs, pictures and files under Node",
            player.check,
            TREE + WEAVE + ("tools/book/wasm", *PLAYS),
            needs=("wasm",),
        ),
        _deep(
            "verdicts",
            "an exercise in the page gets the terminal's verdict",
            verdicts.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", *PLAYS),
            needs=("wasm",),
        ),
        _deep(
            "compiler",
            "the pages' compiler and the parts of exercises: the same each time, and small",
            compiler.check,
            TREE + WEAVE + PAGES_COMPILER,
            after=("book",),  # which copies the files that it writes
        ),
        _deep(
            "compiled",
            "exercises in C++ in the page: its compiler leads to the terminal's verdict",
            verdicts.compiled,
            TREE + WEAVE + PAGES_COMPILER,
            needs=("compiler",),
            after=exercises,  # whose stored results it compares with
        ),
    ]


def _of_words() -> list[Check]:
    return [
        _deep(
            "exam",
            "the nodes answer the exam's questions, whatever numbers they have",
            exam.check,
            TREE + WEAVE + ("docs/teaching/exam", "tools/book/teaching", *JUDGES),
            after=("scenes",),
        ),
        _deep(
            "incidents",
            "the lab's logs are what the nodes say, and chapters say what it quotes",
            incidents.check,
            TREE + WEAVE + ("chapters", "docs/teaching/incidents", "tools/book/teaching", *DRAWS),
            after=("exam",),  # which builds the same program
        ),
    ]


def _of_pages() -> list[Check]:
    return [
        _deep(
            "pypi",
            "current Sphinx, Breathe and Furo can be had",
            pypi.check,
            ("tools/book", "requirements.txt"),
        ),
        _deep(
            "insertion",
            "a chapter inserted in the middle builds with PyPI's Sphinx, and numbers follow",
            insertion.check,
            BOOK,
            needs=("pypi",),
        ),
        _deep(
            "pages",
            "every page in Chromium: light, dark, narrow, by keyboard, without scripts",
            pages.pages,
            BOOK,
            needs=("compiler",),
            after=("links", "glance"),  # which read the pages that it rebuilds
            own=("tools/site/pages_test",),
        ),
        _deep(
            "reading",
            "./book read serves the text first, previews an edit and compiles on request",
            live_reading.check,
            BOOK + ("book",),
            own=("tools/book/serving", "tools/book/site"),
        ),
        _deep(
            "catalogues",
            "translations keep the code, links and numbers of their English",
            chinese.catalogues,
            ("locale", "tools/book/translation", *WEAVE),
        ),
        _deep(
            "chinese",
            "the Chinese pages are built, linked, searched and played in Chromium",
            chinese.check,
            (*BOOK, "locale"),
            needs=("pages",),
            after=("pypi",),
            own=("locale", "tools/book/translation"),
        ),
        _deep(
            "firefox",
            "a scene and an exercise play in another browser",
            pages.firefox,
            BOOK,
            needs=("pages",),  # which adds the compiler to the pages
            tools="firefox",
        ),
        _deep(
            "paper",
            "a chapter as PDF and EPUB: true page numbers, every hint and line, no empty page",
            paper.check,
            BOOK,
            needs=("book",),
            after=("pages",),  # which rebuilds the pages that it reads
            tools="deep",
            own=("tools/book/paper",),
        ),
    ]
