"""Registers the checks of the tools, of clusters and of compatibility with etcd. A check runs only
in `--all`, unless `depth=Depth.DEEP` puts it on the list of CI."""

from __future__ import annotations

from functools import partial

from book.checks import (
    animation,
    api,
    arm64,
    chinese,
    cluster,
    code,
    compiler,
    complete_site,
    configuration,
    conformance,
    decks,
    differential,
    etcd_names,
    etcd_recovery,
    etcd_stack,
    exam,
    executed,
    exploration,
    first_checks,
    flag_values,
    handouts,
    incidents,
    insertion,
    installed,
    kubernetes,
    listings,
    live_reading,
    migration,
    mutants,
    own,
    own_distances,
    own_run,
    pages,
    paper,
    player,
    porcupine,
    pypi,
    python_tests,
    raftcheck,
    raftcheck_adapters,
    readme,
    remedies,
    simulation,
    style,
    symbols,
    traces,
    variants,
    verdicts,
    wasm,
    weave_commands,
)
from book.checks.default import LAST_BUILD
from book.checks.outcome import Check, Depth
from book.checks.places import BOOK, CHECKER, DRAWING, PLAYER, TREE, WEAVE
from book.lab.cluster import etcds

_deep = partial(Check, quick=False, tools="tools")
OPTIMISED = "optimised-build"
IN_BROWSERS = (
    *("glance", "pages", "firefox", "webkit", "chinese", "paper", "reading", "readme"),
    *("compiled", "listings", "player", "verdicts"),
)
PAGES_COMPILER = (
    *("exercises", "tools/book/listings", "tools/book/wasm", "tools/raftcheck/core"),
    *("diagrams/stories", "tools/book/scenes"),
    *(*PLAYER, "package-lock.json"),
)


def checks(stages: list[str], exercises: tuple[str, ...]) -> list[Check]:
    return [
        *_of_tools(exercises),
        *_of_own_clusters(),
        *style.checks(deep=True),
        *_of_the_node(stages),
        *_of_members(),
        *_of_the_api(),
        *_among_etcds(),
        *_generated_requests(),
        *_under_kubernetes(),
        *_beside_etcd(),
        *_of_the_tests(),
        *_of_raftcheck(),
        *animation.checks(),
        *_in_webassembly(exercises),
        *_of_teaching(),
        *_of_pages(),
    ]


def _of_tools(exercises: tuple[str, ...]) -> list[Check]:
    return [
        _deep(
            "equal",
            "guarded and clean trees preprocess to the same text",
            weave_commands.check_trees_equal,
            TREE + WEAVE,
            tools="stages",
        ),
        _deep(
            "symbols",
            "the incremental symbol index equals a Doxygen run over each whole stage",
            symbols.check,
            TREE + WEAVE,
            tools="excerpts",
        ),
        _deep(
            "weave-tests",
            "unit tests of weave, which extracts stages and excerpts",
            python_tests.weave_tests,
            WEAVE,
            depth=Depth.DEEP,
            has_tests=True,
        ),
        _deep(
            "command-tests",
            "unit tests of tools/book, which implements ./book",
            python_tests.command_tests,
            BOOK + ("book", "README.md", "CONTRIBUTING.md", "pyproject.toml", ".ci", ".github"),
            tools="tool-tests",
            after=(LAST_BUILD,),
            has_tests=True,
            depth=Depth.DEEP,
        ),
        _deep(
            "installed",
            "FetchContent, find_package, the .deb, the tarball and the manual's counter all work",
            installed.check,
            BOOK,
            needs=("book", "shipped"),
            after=("pages",),  # which writes files that the packaged site includes
        ),
        _deep(
            "shipped",
            "the optimised packages build, and clang links their libraries",
            installed.shipped,
            (*TREE, "tools/package", "tools/book/packing"),
        ),
        _deep(
            "released-api",
            "programs that use every header and name of the earlier releases still build",
            installed.released_api,
            (*TREE, "tools/package", "tools/book/packing"),
            needs=("shipped",),
            after=("installed",),  # which writes the same packages
        ),
        _deep(
            "site-tests",
            "the Sphinx extensions render valid input and reject invalid input",
            python_tests.site_tests,
            BOOK,
            depth=Depth.DEEP,
            has_tests=True,
        ),
        _deep(
            "grading",
            "honest and cheating submissions are graded correctly",
            python_tests.grading,
            BOOK + ("book",),
            after=(LAST_BUILD,),
            tools="grading",
            has_tests=True,
        ),
        _deep(
            "worksheet",
            "marks and feedback survive Moodle's export and import; a part of the check grading",
            python_tests.worksheet,
            BOOK + ("book",),
            tools="grading",
            has_tests=True,
            depth=Depth.DEEP,
        ),
        _deep(
            "project-class",
            "Raft projects in four languages get marks that are right or listed for review",
            python_tests.project_class,
            ("tools/book", "tools/raftcheck", "exercises/evening", "book"),
            tools="project-grading",
            has_tests=True,
        ),
        _deep(
            "first-checks",
            "solutions pass in the small tree that ./book check builds for a reader",
            first_checks.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", "tools/judge"),
        ),
        _deep(
            "variants",
            "the seeded variants of programs and compositions work, and differ between seeds",
            variants.check,
            TREE + WEAVE + ("exercises", "tools/book/grading"),
            after=exercises,  # which build the libraries and the scenario runners
        ),
        _deep(
            "own",
            "a ./book own tree compiles with stubs and, once filled in, matches the book at every "
            "stage",
            own.check,
            TREE + WEAVE + ("tools/book/own", "exercises"),
            after=(LAST_BUILD,),
        ),
    ]


def _of_own_clusters() -> list[Check]:
    inputs = TREE + WEAVE + ("chapters", "tools/book/own", "tools/book/lab/cluster")
    return [
        _deep(
            "own-run",
            "./book own run keeps a key at COMMIT, and reports stubs and violated invariants",
            own_run.one_stage,
            inputs,
            depth=Depth.DEEP,
        ),
        _deep(
            "own-run-stages",
            "./book own run works at every stage from ELECTION to THREE_PROCESSES",
            own_run.every_stage,
            inputs,
        ),
        _deep(
            "own-run-released",
            "./book own run starts the trees of 1.2.0 to 1.5.0, and leaves them unchanged",
            own_run.released_trees,
            inputs,
        ),
        _deep(
            "own-distances",
            "the functions and hours on the page about ./book own are current",
            own_distances.check,
            (*inputs, own_distances.PAGE),
            tools="excerpts",
        ),
    ]


def _of_the_node(stages: list[str]) -> list[Check]:
    last = stages[-1]
    return [
        _deep(
            "every-source",
            "no stage has a warning, even in the tests and programs of earlier stages",
            code.every_source,
            TREE + WEAVE + ("chapters", "exercises"),
            needs=tuple(f"stage-{name}" for name in stages),
            tools="stages",
        ),
        _deep(
            OPTIMISED,
            f"the libraries of {last} compile with g++ -O2 without a warning",
            code.optimised_build,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="stages",
        ),
        _deep(
            "optimised",
            f"{last} with g++: the libraries build optimised, and no source file has a warning",
            code.optimised,
            TREE + WEAVE,
            counts=code.last_tree,
            needs=(OPTIMISED,),
            tools="stages",
        ),
        _deep(
            "asan",
            f"{last} has no memory errors and no undefined behaviour",
            code.asan,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
            has_tests=True,
        ),
        _deep(
            "fuzz",
            "the parsers of messages, streams, files and text survive fuzzing",
            code.fuzz,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
        ),
        _deep(
            "tsan",
            f"{last} has no data races, even under stress tests",
            code.tsan,
            TREE + WEAVE,
            counts=code.last_tree,
            tools="sanitizers",
            has_tests=True,
        ),
        _deep(
            "exploration",
            "small concurrent programs pass in every interleaving with up to two preemptions",
            exploration.check,
            TREE + WEAVE + ("tools/book/lab/exploration",),
            tools="stages",
            depth=Depth.DEEP,
        ),
        _deep(
            "simulation",
            "10,000 simulated clusters keep Raft's guarantees under faults",
            simulation.check,
            TREE + WEAVE + ("tools/book/lab/simulation",),
            needs=(OPTIMISED,),
            tools="stages",
        ),
    ]


def _of_members() -> list[Check]:
    return [
        _deep(
            "power-cuts",
            f"every member recovers after each of {code.POWER_CUTS:,} simulated power cuts",
            code.power_cuts,
            TREE + WEAVE,
            counts=code.last_tree,
            needs=(OPTIMISED,),
            tools="stages",
        ),
        _deep(
            "cluster",
            f"three processes, killed {cluster.KILLS} times while clients write, lose no data",
            cluster.check,
            TREE + WEAVE + ("tools/book/lab/cluster", "tools/book/tests/lab/cluster/raftkv"),
            depth=Depth.DEEP,
            needs=(LAST_BUILD,),
        ),
        _deep(
            "outages",
            "members lose no data in power cuts or network partitions",
            cluster.outages_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            # It creates networks, and a browser aborts its requests when a network comes or goes.
            after=("cluster", *IN_BROWSERS),
        ),
        _deep(
            "update",
            "a rolling upgrade from an older version works, and a downgrade is then rejected",
            cluster.update_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "release-update",
            "raftkv and raftetcd take over the clusters and directories of earlier releases",
            cluster.release_update_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            after=("cluster",),
        ),
        _deep(
            "seat",
            "a witness in an etcd cluster votes, leads, restarts, and restores a member",
            cluster.witness_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "hashkv",
            "etcd computes the same hashes that the MVCC store's tests expect",
            cluster.hashkv_check,
            ("code/mvcc/hashes_test.hpp", "tools/book/lab/cluster"),
        ),
    ]


def _of_the_api() -> list[Check]:
    return [
        _deep(
            "api",
            "raftetcd responds like etcd, reads etcd's logs, and exchanges data files with etcd",
            api.check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster", *api.PAGES),
            needs=(OPTIMISED, "seat"),  # `seat` builds the etcds
        ),
        _deep(
            "api-clients",
            "Python and Node clients and Patroni work with raftetcd; with --only, so does "
            "Kubernetes' client",
            api.clients_check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster"),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "api-faults",
            "raftetcd loses no write, event or lease when members are killed, paused or wiped",
            api.faults_check,
            TREE + WEAVE + ("tools/book/lab/cluster",),
            needs=(OPTIMISED,),
            after=("api",),
        ),
        _deep(
            "configuration",
            "raftetcd reads configuration files, logs JSON, and treats flags as the manual says",
            configuration.check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster", flag_values.PAGE),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
        _deep(
            "remedies",
            "the recovery commands in error messages and in the manual bring the keys back",
            remedies.check,
            TREE + WEAVE + ("tools/book/lab/api", "tools/book/lab/cluster", *remedies.PAGES),
            needs=(OPTIMISED,),
            after=("cluster",),
        ),
    ]


def _among_etcds() -> list[Check]:
    inputs = TREE + WEAVE + ("tools/book/lab/cluster",)
    after = ("cluster", "seat")  # `seat` builds the same etcds
    return [
        _deep(
            "migrate-secure",
            f"raftetcd replaces etcd {migration.NEWEST} live and back, with TLS and authentication",
            partial(migration.there_and_back, migration.NEWEST, True),
            inputs,
            needs=(OPTIMISED,),
            after=after,
        ),
        *(
            _deep(
                f"migrate-{version}",
                f"raftetcd replaces etcd {version} live and back, losing no write, event or lease",
                partial(migration.there_and_back, version, False),
                inputs,
                needs=(OPTIMISED,),
                after=(*after, "migrate-secure"),
            )
            for version in etcds.VERSIONS
        ),
        _deep(
            "etcd-stack",
            f"etcd {etcd_stack.VERSION} has the book's call path of a Put, symptoms and remedies",
            etcd_stack.check,
            (*inputs, etcd_stack.MAP, etcd_recovery.PAGE, "chapters"),
            after=(*after, "migrate-secure"),
        ),
        _deep(
            "divergence",
            "a member with altered data is reported, and the manual's recovery works",
            migration.diverged_member,
            inputs,
            after=("cluster",),
        ),
        _deep(
            "release-join",
            "a cluster of release a0ba98ca is updated without downtime, and then admits an etcd",
            migration.after_update,
            inputs,
            needs=("release-update",),  # which builds both programs
            after=(*after, "migrate-secure"),
        ),
    ]


def _generated_requests() -> list[Check]:
    folders = ("differential", "cluster", "kubernetes/messages.py")
    inputs = TREE + WEAVE + tuple(f"tools/book/lab/{name}" for name in folders)
    rows = [("differential", etcds.VERSIONS[0], differential.SHORT)]
    rows += [(f"differential-{v}", v, differential.LONG) for v in etcds.VERSIONS]
    return [
        _deep(
            name,
            f"raftetcd and etcd {version} stay equal during up to {requests:,} generated requests",
            partial(differential.check, version, requests),
            inputs,
            needs=(OPTIMISED,),
            after=("cluster", "seat"),  # `seat` builds the same etcds
        )
        for name, version, requests in rows
    ]


def _under_kubernetes() -> list[Check]:
    inputs = TREE + WEAVE + ("tools/book/lab/kubernetes", "tools/book/lab/cluster")
    return [
        _deep(
            "kubeadm",
            "raftetcd starts with kubeadm's flags and Debian's variables, and passes the probes",
            kubernetes.kubeadm_check,
            (*inputs, "tools/book/lab/api", "tools/book/tests/lab/kubernetes/kubeadm"),
            depth=Depth.DEEP,
            needs=(LAST_BUILD,),
            after=("cluster",),
        ),
        _deep(
            "kubernetes",
            "a real control plane loses nothing to a killed leader, restarts or a restore",
            kubernetes.control_plane_check,
            inputs,
            needs=(OPTIMISED,),
            after=("cluster", "seat", "kubeadm"),  # `seat` builds the same etcd
        ),
    ]


def _beside_etcd() -> list[Check]:
    return [
        _deep(
            "conformance",
            "the node's output equals that of etcd's raft in 2,000 random interaction tests",
            conformance.check,
            TREE + WEAVE + ("tools/book/lab/conformance", "docs/reference"),
            needs=(LAST_BUILD,),
            depth=Depth.DEEP,
        ),
        _deep(
            "etcd-files",
            f"etcd's packages and the book's write identical files for {conformance.SCRIPT_COUNT} "
            "logs with snapshots",
            conformance.files_check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=(LAST_BUILD,),
            after=("conformance",),
        ),
        _deep(
            "etcd-peers",
            f"{conformance.MESSAGE_COUNT:,} messages make a round trip to a peer that uses etcd's "
            "transport",
            conformance.transport_check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=("etcd-files",),
        ),
        _deep(
            "traces",
            "etcd's TLA+ specification accepts our core's traces, and rejects those of three bugs",
            traces.check,
            TREE + WEAVE + ("tools/book/lab/traces", "diagrams/recordings/trace_steps.json"),
            after=(LAST_BUILD,),  # which compiles the same object files
            tools="traces",
        ),
        _deep(
            "porcupine",
            f"the linearizability checker and Porcupine agree on {porcupine.COUNT:,} histories",
            porcupine.check,
            TREE + WEAVE + ("tools/book/lab/conformance",),
            needs=(LAST_BUILD,),
        ),
        _deep(
            "handouts",
            "no handout of a syllabus contains the answers to its own or to later sheets",
            handouts.check,
            BOOK + ("tools/book/grading", "tools/book/teaching", "tools/book/checks"),
            depth=Depth.ALL,
        ),
        _deep(
            "slides",
            "every deck has its page's parts in order, whole scenes, few words and no early answer",
            decks.check,
            BOOK,
            depth=Depth.DEEP,
            needs=("book",),
            tools="site",
        ),
        _deep(
            "etcd-names",
            "the lines, functions, calls and names that pages attribute to etcd are in its source",
            etcd_names.check,
            BOOK,
            depth=Depth.DEEP,
            tools="excerpts",
        ),
    ]


def _of_the_tests() -> list[Check]:
    return [
        _deep(
            "mutants",
            "tests kill generated mutants of one file, and kill no mutant that changes nothing",
            mutants.check,
            TREE + WEAVE + ("tools/book/lab/mutation",),
            after=(LAST_BUILD,),  # which compiles the same headers
            tools="mutants",
        ),
    ]


def _of_raftcheck() -> list[Check]:
    return [
        _deep(
            "raftcheck",
            "raftcheck finds planted mistakes, names beginners' accidents and leaves no process",
            raftcheck.check,
            raftcheck.INPUTS,
            has_tests=True,
        ),
        _deep(
            "raftcheck-detection",
            "raftcheck passes correct nodes in long runs, and finds and shrinks planted mistakes",
            raftcheck.detection,
            raftcheck.INPUTS,
            after=("raftcheck",),  # which builds the tests
        ),
        _deep(
            "raftcheck-adapters",
            "raftcheck passes our RawNode and etcd-io/raft in up to 10,000 schedules each",
            raftcheck_adapters.check,
            (*raftcheck.INPUTS, *TREE),
        ),
        _deep(
            "raftcheck-starters",
            "raftcheck's starters build and fail their first milestone, and their glues agree",
            raftcheck.starters,
            (*raftcheck.INPUTS, "book", "tools/book/cli/raftcheck.py"),
        ),
        _deep(
            "raftcheck-go-lab",
            "raftcheck runs a threaded Go Raft unchanged and deterministically",
            raftcheck.go_lab,
            raftcheck.INPUTS,
        ),
        _deep(
            "raftcheck-fuzz",
            "raftcheck's parsers of a node's output and of a saved schedule survive fuzzing",
            raftcheck.fuzz,
            raftcheck.INPUTS,
            tools="sanitizers",
        ),
        _deep(
            "arm64",
            "the pure modules, raftcheck and handouts work on arm64, under emulation",
            arm64.check,
            (*raftcheck.INPUTS, *TREE, *CHECKER, *WEAVE, "exercises", "tools/book", "book"),
            tools="arm64",
            has_tests=True,
        ),
    ]


def _in_webassembly(exercises: tuple[str, ...]) -> list[Check]:
    return [
        _deep(
            "wasm",
            "the Raft core gives the same output in WebAssembly as natively",
            wasm.check,
            TREE + WEAVE + ("tools/book/wasm", "tools/book/lab/conformance"),
            needs=(LAST_BUILD,),
        ),
        _deep(
            "player",
            "the in-page player produces the expected runs, diagrams and files under Node",
            player.check,
            TREE + WEAVE + ("tools/book/wasm", *PLAYER),
            needs=("wasm",),
            has_tests=True,
        ),
        _deep(
            "verdicts",
            "an exercise gets the same result in the browser as in the terminal",
            verdicts.check,
            TREE + WEAVE + ("exercises", "tools/book/exercises", *PLAYER),
            needs=("wasm",),
        ),
        _deep(
            "compiler",
            "the in-page compiler and the exercise packs are reproducible and within size limits",
            compiler.check,
            TREE + WEAVE + PAGES_COMPILER,
            after=("book",),  # which copies the files that it writes
            depth=Depth.DEEP,
        ),
        _deep(
            "compiled",
            "C++ exercises compiled in the browser get the same result as in the terminal",
            verdicts.compiled,
            TREE + WEAVE + PAGES_COMPILER,
            needs=("compiler",),
            after=exercises,  # whose stored results it compares with
        ),
        _deep(
            "executed",
            "the record of which listings the chapters' tests execute is up to date",
            executed.check,
            (*TREE, *WEAVE, "chapters", "tools/book/listings", "tools/book/wasm"),
            depth=Depth.DEEP,
        ),
        _deep(
            "listings",
            "the tests that a chapter runs in the page pass, and catch its deliberate bugs",
            listings.check,
            (*TREE, *WEAVE, "chapters", *PAGES_COMPILER),
            depth=Depth.DEEP,
            needs=("compiler",),
        ),
    ]


def _of_teaching() -> list[Check]:
    return [
        _deep(
            "exam",
            "the exam's answers match the nodes' behaviour when the numbers vary",
            exam.check,
            TREE + WEAVE + ("docs/teaching/exam", "tools/book/teaching", *CHECKER),
            after=("scenes",),
        ),
        _deep(
            "incidents",
            "the incident lab's logs match the nodes' output, and its quotations match the "
            "chapters",
            incidents.check,
            TREE + WEAVE + ("chapters", "docs/teaching/incidents", "tools/book/teaching", *DRAWING),
            after=("exam",),  # which builds the same program
        ),
    ]


def _of_pages() -> list[Check]:
    return [
        _deep(
            "pypi",
            "current Sphinx, Breathe and Furo can be installed from PyPI",
            pypi.check,
            ("tools/book", "requirements.txt"),
        ),
        _deep(
            "insertion",
            "all pages build without a warning with PyPI's Sphinx",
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
            has_tests=True,
        ),
        _deep(
            "reading",
            "./book read serves the text first, previews an edit and compiles on request",
            live_reading.check,
            BOOK + ("book",),
        ),
        _deep(
            "readme",
            "the README's first commands succeed, in their order, in a new minimal Debian 12",
            readme.check,
            (*BOOK, "book", "README.md", "CMakePresets.json", "package.json"),
            tools="readme",
        ),
        _deep(
            "catalogues",
            "translations preserve the code, links and numbers of the English text",
            chinese.catalogues,
            ("locale", "tools/book/translation", *WEAVE),
            depth=Depth.DEEP,
            tools="catalogues",
        ),
        _deep(
            "complete-site",
            "./book read --no-serve builds both languages and everything that the pages load",
            complete_site.check,
            (*BOOK, "locale", "book"),
            depth=Depth.DEEP,
            needs=("book", "compiler"),
        ),
        _deep(
            "webkit",
            "the site works in Safari's engine, and its styles do not freeze a chapter",
            pages.webkit,
            (*BOOK, "locale"),
            depth=Depth.DEEP,
            needs=("complete-site",),
            tools="webkit",
            has_tests=True,
        ),
        _deep(
            "commands",
            "every command and mode of ./book runs as a process, or its programs compile",
            python_tests.commands,
            (*BOOK, "locale", "book"),
            depth=Depth.DEEP,
            needs=(LAST_BUILD,),
            after=("complete-site", "webkit", "traces"),  # which use the commands' folders
            tools="commands",
            has_tests=True,
        ),
        _deep(
            "chinese",
            "the Chinese pages build, and their links, search and scenes work in Chromium",
            chinese.check,
            (*BOOK, "locale"),
            needs=("pages",),
            after=("pypi",),
        ),
        _deep(
            "firefox",
            "a scene and an exercise work in Firefox, and its styles do not freeze a chapter",
            pages.firefox,
            BOOK,
            needs=("pages",),  # which adds the compiler to the pages
            tools="firefox",
            has_tests=True,
        ),
        _deep(
            "paper",
            "a chapter's PDF and EPUB have correct page numbers, all hints and code, and no empty "
            "page",
            paper.check,
            BOOK,
            needs=("book",),
            after=("pages",),  # which rebuilds the pages that it reads
            tools="deep",
        ),
    ]
