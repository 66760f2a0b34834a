"""What each command needs: of each thing the package that brings it, its use, and what stops
working without it. The page *Dependencies* shows this table.
"""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(frozen=True)
class Need:
    packages: tuple[str, ...]  # the first that can be had is enough
    use: str  # what it is for
    without: str  # what stops working without it
    command: str = ""  # found on the PATH, it is there; one of several, with | between them
    module: str = ""  # found by Python, it is there
    header: str = ""  # found below an include directory, it is there
    needed: bool = False  # without it the command at hand can't go on
    why: str = ""  # this one and no other, in whole sentences

    @property
    def name(self) -> str:
        return self.packages[0]


def _need(package: str, use: str, without: str, **more: object) -> Need:
    return Need(tuple(package.split("|")), use, without, **more)  # type: ignore[arg-type]


CMAKE = (
    _need("cmake", "configures the build", "nothing can be built", command="cmake", needed=True),
    _need("ninja-build", "runs the build", "nothing can be built", command="ninja", needed=True),
)
UNIFDEF = (
    _need(
        "unifdef",
        "cuts the clean tree of a stage",
        "no stage can be written",
        command="unifdef",
        needed=True,
        why="Small, exact, thirty years old.",
    ),
)
COMPILE = (
    _need("g++", "compiles the node", "nothing can be compiled", command="g++", needed=True),
    *CMAKE,
    _need(
        "make",
        "CMake's own default, for trees you build by hand",
        "`cmake -S … -B …` needs -G Ninja",
        command="make",
    ),
    *UNIFDEF,
)
HTTP = (
    _need(
        "libcpp-httplib-dev",
        "HTTP between the members of a cluster",
        "the members' network is not built",
        header="httplib.h",
        needed=True,
        why="A call takes a thread, and reads like a function. Boost.Beast has timeouts for "
        "asynchronous calls only.",
    ),
    _need(
        "libssl-dev",
        "TLS between them",
        "the members' network is not built",
        header="openssl/ssl.h",
        needed=True,
    ),
)
STORE = (
    _need(
        "libmicrohttpd-dev",
        "HTTP for the key-value store's clients",
        "the key-value store is not built",
        header="microhttpd.h",
        needed=True,
        why="One thread serves a thousand connections, and an answer may come from any other. "
        "Its header is C, and costs the compiler next to nothing. TLS is by GnuTLS, which "
        "comes with it.",
    ),
    _need(
        "nlohmann-json3-dev",
        "JSON of a cluster's members",
        "the key-value store is not built",
        header="nlohmann/json.hpp",
        needed=True,
    ),
    _need(
        "libcli11-dev",
        "the key-value store's flags",
        "the key-value store is not built",
        header="CLI/CLI.hpp",
        needed=True,
    ),
    _need(
        "libnghttp2-dev",
        "HTTP/2 for etcd's clients",
        "raftetcd is not built",
        header="nghttp2/nghttp2.h",
        needed=True,
        why="It has no sockets or threads of its own. gRPC's library would bring generated "
        "code, which no page can show.",
    ),
)
# The tools run Ninja, so a cluster does not need make.
CLUSTER = (*(need for need in COMPILE if need.name != "make"), *HTTP, *STORE)
CURL = (
    _need(
        "curl",
        "sends requests to the members of `./book cluster`, and in the commands of some chapters",
        "the cluster needs another HTTP client, and the outputs of those chapters fail",
        command="curl",
    ),
)
ETCDCTL = (
    _need(
        "etcd-client",
        "provides etcdctl, the client for `./book cluster --etcd`",
        "the cluster runs, but you need another etcd client",
        command="etcdctl",
    ),
)
SYMBOLS = (
    _need(
        "doxygen",
        "finds where a symbol begins and ends",
        "no excerpt and no exercise",
        command="doxygen",
        needed=True,
    ),
)
GTEST = (
    _need(
        "libgtest-dev",
        "the tests' framework",
        "no test can be compiled",
        header="gtest/gtest.h",
        needed=True,
    ),
    _need(
        "libgmock-dev",
        "the tests' framework",
        "no test can be compiled",
        header="gmock/gmock.h",
        needed=True,
    ),
    _need(
        "liblmdb-dev",
        "the database of one exercise",
        "that exercise and its test can't be compiled",
        header="lmdb.h",
        needed=True,
        why="No program is linked with it.",
    ),
)
GRAPHVIZ = (
    _need(
        "graphviz",
        "draws the state pictures again when their sources change",
        "changed state pictures cannot be drawn",
        command="dot",
        why="The pictures are committed, so readers do not need it.",
    ),
)
PAGES = (
    _need(
        "python3-sphinx", "builds the pages", "no page can be built", module="sphinx", needed=True
    ),
    _need(
        "python3-breathe",
        "carries Doxygen's text into the reference",
        "no page can be built",
        module="breathe",
        needed=True,
    ),
    _need("furo", "the look's base", "no page can be built", module="furo", needed=True),
    _need(
        "python3-sphinx-copybutton",
        "copies code without its marks",
        "no page can be built",
        module="sphinx_copybutton",
        needed=True,
    ),
)
BENCH = (
    _need(
        "libbenchmark-dev",
        "runs the benchmarks' loops",
        "the benchmarks are not built",
        header="benchmark/benchmark.h",
    ),
)
PEER = (
    _need("libraft-dev", "canonical/raft, a peer in C", "its columns stay empty", header="raft.h"),
)
STILL = (
    "scenes and exercises can't be played on the pages; the checks `wasm`, `player` and "
    "`verdicts` are skipped"
)
WASM = (
    _need(
        "clang-19",
        "compiles WebAssembly",
        STILL,
        command="clang++-19",
        why="The oldest that reads the headers of the pages' own compiler, so one serves scenes "
        "and exercises. Emscripten's package is of 2022, and needs 800 MB.",
    ),
    _need("lld-19", "links WebAssembly", STILL, command="wasm-ld-19"),
    *(
        _need(package, "the libraries of C and C++ for WebAssembly", STILL)
        for package in (
            "wasi-libc",
            "libc++-19-dev-wasm32",
            "libc++abi-19-dev-wasm32",
            "libclang-rt-19-dev-wasm32",
        )
    ),
)
IN_PAGE = "exercises in C++ can't be solved on the pages, only in the terminal"
NODE = (
    _need(
        "nodejs",
        "draws the pictures, judges the exercises",
        "no picture can be drawn and no exercise be judged",
        command="node",
        needed=True,
        why="It does both with the pages' own scripts.",
    ),
)
GIT = (
    _need("git", "merges your text and the book's", "no tree goes on", command="git", needed=True),
)
GETTEXT = (
    _need("gettext", "finds the tools' words", "no catalogue", command="xgettext", needed=True),
)
NPM = (
    _need(
        "node-registry-url",
        "says where npm's packages come from",
        IN_PAGE,
        command="npm",
        why="Debian's npm brings more than 300 packages. Where there is no npm, its makers' own "
        "archive is fetched from there to build/npm.",
    ),
    _need("ca-certificates", "tells a registry from whoever poses as one", IN_PAGE, command="npm"),
)
EDITOR = (*NPM, _need("googletest", "the exercises' tests, for the pages' compiler", IN_PAGE))
BROWSER = (
    _need(
        "chromium-headless-shell|chromium",
        "opens the pages",
        "the check `pages` is skipped",
        command="chromium-headless-shell|chromium",
    ),
)
TEST = (
    _need(
        "ccache",
        "shares objects between the stages",
        "the tests take minutes longer",
        command="ccache",
    ),
    _need(
        "clang-16|clang-17|clang-18|clang-19|clang-20",
        "the second compiler",
        "the sanitizers are g++'s; nothing compiles with clang",
        command="clang++-16",
    ),
    _need(
        "clang-format-16",
        "lays out C++",
        "the check `clang-format` is skipped",
        command="clang-format-16",
        why="One version only, because each lays out a few lines differently.",
    ),
    _need(
        "mypy", "judges the types of the Python here", "the check `mypy` is skipped", command="mypy"
    ),
    _need(
        "python3-pytest",
        "tests the machinery, and tells mypy what tests are",
        "mypy, weave-tests and command-tests fail",
        module="pytest",
    ),
    _need(
        "python3-lxml", "reads built pages", "the check `links` fails", module="lxml", needed=True
    ),
    *BROWSER,
)
ORACLE = (
    _need(
        "libprotobuf-dev",
        "judges our codec",
        "the codec is not compared with protobuf",
        header="google/protobuf/message.h",
        why="Ours is written by hand, because it is taught and because the pure core does "
        "without exceptions. Protobuf is no part of the node.",
    ),
    _need(
        "protobuf-compiler",
        "judges our codec",
        "the codec is not compared with protobuf",
        command="protoc",
    ),
)
PACKING = (
    _need("dpkg-dev", "finds what a .deb depends on", "no package", command="dpkg-shlibdeps"),
    _need("file", "tells programs from other files", "no package", command="file"),
)
DEBOOTSTRAP = (
    _need(
        "debootstrap",
        "makes a bare Debian",
        "packages can't be tried",
        command="debootstrap",
        needed=True,
    ),
)
DEEP = (
    *ORACLE,
    *PACKING,
    *GIT,
    _need(
        "llvm-19",
        "lists what the pure core asks of its system; names functions in sanitizers' reports",
        "the checks `wasm` and `tsan` fail",
        command="llvm-nm-19",
    ),
    _need(
        "libclang-rt-16-dev|libclang-rt-17-dev|libclang-rt-18-dev|libclang-rt-19-dev",
        "clang's sanitizers and fuzzer",
        "the sanitizers are g++'s; the check `fuzz` is skipped",
        why="Debian keeps their runtimes apart from clang.",
    ),
    _need(
        "clang-tidy-16",
        "finds likely bugs",
        "the check `clang-tidy` is skipped",
        command="clang-tidy-16",
    ),
    _need(
        "python3-venv",
        "a Python of its own for PyPI's packages",
        "the check `pypi` is skipped",
        module="ensurepip",
    ),
    _need(
        "iproute2",
        "makes networks that members are cut off from",
        "the check `outages` is skipped",
        command="ip",
    ),
    _need(
        "firefox-esr",
        "opens the pages, too",
        "the check `firefox` is skipped",
        command="firefox-esr",
    ),
)

SANDBOX = (
    _need(
        "bubblewrap",
        "keeps what is graded away from this machine",
        "submissions run as another user, or unprotected",
        command="bwrap",
        why="Small, and made for this. systemd-run needs a systemd, which containers lack.",
    ),
)
# Right answers to five exercises take 13 seconds of a processor with g++ alone, 7 with these.
QUICKER = (
    _need(
        "clang-16",
        "compiles in half of g++'s time",
        "grading takes longer",
        command="clang++-16",
    ),
    _need("ccache", "compiles nothing twice", "grading takes longer", command="ccache"),
)

NO_VOLUME = "no PDF and no EPUB can be made"
PAPER = (
    _need(
        "python3-cssselect2",
        "writes their colours into pictures",
        NO_VOLUME,
        module="cssselect2",
        needed=True,
    ),
    _need("python3-pikepdf", "reads and binds a PDF", NO_VOLUME, module="pikepdf", needed=True),
    _need("fonts-dejavu-core", "signs that the book's fonts lack", "a PDF may lack them"),
)
PRESS = (  # the tests have these two already
    _need("python3-lxml", "reads built pages", NO_VOLUME, module="lxml", needed=True),
    _need(
        "chromium-headless-shell|chromium|chromium-browser",  # the last brings Ubuntu's snap
        "prints pages and covers",
        NO_VOLUME,
        command="chromium-headless-shell|chromium",
        needed=True,
    ),
)
CHINESE = (
    _need("python3-babel", "reads translations", NO_VOLUME, module="babel", needed=True),
    _need("fonts-lxgw-wenkai", "Chinese in print", "Chinese is set in whatever font is here"),
)
PROOFS = (
    _need("epubcheck", "judges an EPUB", "the check `paper` is skipped"),
    _need("default-jre-headless", "runs epubcheck", "the check `paper` is skipped", command="java"),
    _need("poppler-utils", "reads a PDF", "the check `paper` is skipped", command="pdftotext"),
)


def _without(needs: tuple[Need, ...], *names: str) -> tuple[Need, ...]:
    return tuple(need for need in needs if need.name not in names)


TEXT = UNIFDEF + SYMBOLS + PAGES + NODE  # all that the chapters and docs are built with
STAGES = COMPILE + HTTP + STORE + GTEST + BENCH
CHECKED = STAGES + SYMBOLS + PAGES + WASM + NODE + NPM + TEST
LIGHT = _without(DEEP, "clang-tidy-16", "firefox-esr")
TOOLS = CHECKED + GRAPHVIZ + EDITOR + SANDBOX + GETTEXT + LIGHT
GROUPS: dict[str, tuple[Need, ...]] = {
    "stage": COMPILE + HTTP + STORE + GTEST,
    "picture": COMPILE + HTTP + STORE + GTEST + NODE,
    "cluster": CLUSTER + CURL,
    "cluster-etcd": CLUSTER + ETCDCTL,
    "exercise": COMPILE + HTTP + STORE + SYMBOLS + GTEST + NODE,
    "handout": COMPILE + HTTP + STORE + SYMBOLS + GTEST + PAGES + NODE + QUICKER,
    "own": COMPILE + HTTP + STORE + GTEST + NODE + GIT,
    "grade": COMPILE + HTTP + STORE + SYMBOLS + GTEST + NODE + SANDBOX + QUICKER,
    "text": TEXT,
    "read": TEXT + CMAKE + WASM + EDITOR,
    "translate": TEXT + GETTEXT,
    "paper": PAPER + PRESS,
    "paper-zh": PAPER + PRESS + CHINESE,
    "package": COMPILE + HTTP + STORE + PACKING,
    "bare": BROWSER + NPM + DEBOOTSTRAP,
    "bench": COMPILE + HTTP + STORE + BENCH + PEER,
    # The groups of the checks. A stored result is valid for the versions of its check's group.
    "stages": STAGES + SYMBOLS + QUICKER,
    "chapters": STAGES + SYMBOLS + QUICKER + NODE + CURL,
    "test": _without(CHECKED, "clang-format-16", "mypy", "python3-pytest"),
    "lint": NODE + NPM + _without(TEST, "ccache", "clang-16", "chromium-headless-shell"),
    "sanitizers": STAGES + QUICKER + LIGHT,
    "tools": TOOLS,
    "tidy": TOOLS + _without(DEEP, "firefox-esr"),
    "firefox": TOOLS + _without(DEEP, "clang-tidy-16"),
    "deep": CHECKED + CURL + GRAPHVIZ + EDITOR + SANDBOX + GETTEXT + DEEP + PAPER + PROOFS,
}
