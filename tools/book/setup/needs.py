"""The dependencies of each command: the package, its purpose, and what stops working without it.
The page *Dependencies* shows this table."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class Need:
    packages: tuple[str, ...]  # alternatives; the first available one is installed
    use: str  # what it is for
    without: str  # what stops working without it
    command: str = ""  # satisfies the need if it is on the PATH; | separates alternatives
    header: str = ""  # satisfies the need if it is in an include directory
    needed: bool = False  # whether the command must stop without it
    why: str = ""  # why this package was chosen, in full sentences
    is_toolchain: bool = False  # whether the name is an argument of toolchain.sh, not a package

    @property
    def name(self) -> str:
        return self.packages[0]


def _need(package: str, use: str, without: str, **more: object) -> Need:
    return Need(tuple(package.split("|")), use, without, **more)  # type: ignore[arg-type]


def _toolchain(name: str, use: str, without: str, command: str) -> Need:
    return Need((name,), use, without, command, needed=True, is_toolchain=True)


CMAKE = (
    _toolchain("cmake", "configures the build", "nothing can be built", "cmake"),
    _need("ninja-build", "runs the build", "nothing can be built", command="ninja", needed=True),
)
UNIFDEF = (
    _need(
        "unifdef",
        "extracts the source tree of a stage",
        "no stage can be written",
        command="unifdef",
        needed=True,
        why="It is small, exact and stable.",
    ),
)
COMPILE = (
    _toolchain("gcc", "compiles the node", "nothing can be compiled", "g++"),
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
        "the peer transport is not built",
        header="httplib.h",
        needed=True,
        why="Each call blocks one thread, so it reads like a function call. Boost.Beast has "
        "timeouts for asynchronous calls only.",
    ),
    _need(
        "libssl-dev",
        "TLS between the members of a cluster",
        "the peer transport is not built",
        header="openssl/ssl.h",
        needed=True,
    ),
)
JSON = (
    _need(
        "nlohmann-json3-dev",
        "JSON for cluster members and for raftcheck",
        "the key-value store and raftcheck are not built",
        header="nlohmann/json.hpp",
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
        why="One thread serves a thousand connections, and any other thread may send a response. "
        "Its C header compiles quickly. It uses GnuTLS, which is installed with it.",
    ),
    *JSON,
    _need(
        "libcli11-dev",
        "the key-value store's flags",
        "the key-value store is not built",
        header="CLI/CLI.hpp",
        needed=True,
    ),
    _need(
        "libyaml-dev",
        "reads etcd's configuration file",
        "the key-value store is not built",
        header="yaml.h",
        needed=True,
        why="The YAML parser in etcd is a port of this library, so both accept the same syntax.",
    ),
    _need(
        "libnghttp2-dev",
        "HTTP/2 for etcd's clients",
        "raftetcd is not built",
        header="nghttp2/nghttp2.h",
        needed=True,
        why="It has no sockets or threads of its own. The gRPC library would add generated code, "
        "which the book cannot show.",
    ),
    _need(
        "zlib1g-dev",
        "inflates compressed gRPC requests",
        "raftetcd is not built",
        header="zlib.h",
        needed=True,
    ),
    _need(
        "libwslay-dev",
        "WebSocket for JSON clients",
        "raftetcd is not built",
        header="wslay/wslay.h",
        needed=True,
    ),
    _need(
        "libcrypt-dev",
        "bcrypt for passwords",
        "raftetcd is not built",
        header="crypt.h",
        needed=True,
    ),
    _need(
        "libjemalloc-dev",
        "the memory allocator of raftetcd",
        "a large compaction delays raftetcd's requests longer",
        header="jemalloc/jemalloc.h",
        why="glibc's allocator sorts millions of freed blocks while its caller holds the store's "
        "locks. Only the program links jemalloc (BSD 2-Clause licence), as a shared library.",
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
GDB = (_need("gdb", "the debugger of `./book check`", "the check `commands` fails", command="gdb"),)
OPENSSL = (
    _need(
        "openssl",
        "creates the certificates of `./book kubernetes` and of the tests with kubeadm's flags, "
        "and the keys and certificates of `./book bench`",
        "those commands and tests fail",
        command="openssl",
        needed=True,
    ),
)
SYMBOLS = (
    _need(
        "doxygen",
        "finds where a symbol begins and ends",
        "excerpts and exercises can't be built",
        command="doxygen",
        needed=True,
    ),
)
GTEST = (
    _need(
        "libgtest-dev",
        "the test framework",
        "no test can be compiled",
        header="gtest/gtest.h",
        needed=True,
    ),
    _need(
        "libgmock-dev",
        "the test framework",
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
BENCH = (
    _need(
        "libbenchmark-dev",
        "runs the microbenchmarks",
        "the benchmarks are not built",
        header="benchmark/benchmark.h",
    ),
)
PEER = (
    _need(
        "libraft-dev",
        "canonical/raft, a C implementation to compare with",
        "its benchmark columns stay empty",
        header="raft.h",
    ),
)
NO_PLAYER = (
    "scenes and exercises can't be played on the pages; the checks `wasm`, `player` and "
    "`verdicts` are skipped"
)
WASM = (
    _need(
        "clang-19",
        "compiles to WebAssembly",
        NO_PLAYER,
        command="clang++-19",
        why="It is the oldest version that can read the headers of the in-page compiler, so one "
        "compiler serves scenes and exercises. Emscripten's package dates from 2022 and needs "
        "800 MB.",
    ),
    _need("lld-19", "links WebAssembly", NO_PLAYER, command="wasm-ld-19"),
    _need(
        "binaryen",
        "lets the server's threads take turns on the one thread of a page",
        "the pages have no etcdctl prompt; the check `prompt` is skipped",
        command="wasm-opt",
        why="WebKit cannot switch WebAssembly's stacks, so Binaryen's Asyncify rewrites the "
        "functions to save and restore their own locals.",
    ),
    *(
        _need(package, "the C and C++ standard libraries for WebAssembly", NO_PLAYER)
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
    _toolchain(
        "node",
        "runs the pages' scripts to draw the diagrams and check the exercises; includes npm",
        "diagrams can't be drawn and exercises can't be checked",
        "node",
    ),
)
PYTHON3 = (
    _need(
        "python3",
        "runs raftcheck's Python starter, and the commands of some chapters",
        "those commands and their tests fail",
        command="python3",
    ),
)
PROCPS = (
    _need(
        "procps",
        "finds the processes that a test leaves behind",
        "the check `grading` fails",
        command="pgrep",
    ),
)
GIT = (
    _need(
        "git",
        "merges your code with the book's",
        "./book own next can't advance a tree",
        command="git",
        needed=True,
    ),
)
GETTEXT = (
    _need(
        "gettext",
        "extracts translatable messages from the tools",
        "translation catalogues can't be updated",
        command="xgettext",
        needed=True,
    ),
)
GTEST_SOURCES = (_need("googletest", "the exercises' tests, for the pages' compiler", IN_PAGE),)
# The build for the pages reads these packages' files from Debian's paths.
DEBIAN_ONLY = (*WASM, *GTEST_SOURCES)
USE_CONTAINER = (
    "live clusters and exercises in the pages can be built only on Debian or Ubuntu; open the "
    "repository in its dev container (docs/laptops.rst)"
)
# The pages compile raftcheck for the tutorial. The book can be read without that.
JSON_IN_PAGE = tuple(
    replace(need, without=f"{need.without}; {IN_PAGE}", needed=False) for need in JSON
)
BROWSER = (
    _need(
        "chromium-headless-shell|chromium",
        "runs the browser tests",
        "the check `pages` is skipped",
        command="chromium-headless-shell|chromium",
    ),
)
CLANG = _need(
    "clang-19",
    "the second compiler, which takes half of g++'s time",
    "tests and grading take longer, and the sanitizers use g++",
    command="clang++-19",
    why="Every supported system has this version, so a handout's objects also link in a student's "
    "container.",
)
TEST = (
    _need(
        "ccache",
        "shares object files between the stages",
        "the tests take minutes longer",
        command="ccache",
    ),
    CLANG,
    _need(
        "clang-format-16",
        "formats C++",
        "the check `clang-format` is skipped",
        command="clang-format-16",
        why="The version is pinned, because versions format some lines differently.",
    ),
    *BROWSER,
)
ORACLE = (
    _need(
        "libprotobuf-dev",
        "the reference for testing the book's codec",
        "the codec is not compared with protobuf",
        header="google/protobuf/message.h",
        why="The book's codec is handwritten, because a chapter teaches it and because the pure "
        "core does not use exceptions. The node does not link protobuf.",
    ),
    _need(
        "protobuf-compiler",
        "the reference for testing the book's codec",
        "the codec is not compared with protobuf",
        command="protoc",
    ),
)
PACKING = (
    _need(
        "dpkg-dev",
        "finds what a .deb depends on",
        "packages can't be built",
        command="dpkg-shlibdeps",
    ),
    _need("file", "identifies executable files", "packages can't be built", command="file"),
)
DEBOOTSTRAP = (
    _need(
        "debootstrap",
        "creates a minimal Debian system",
        "packages can't be tested",
        command="debootstrap",
        needed=True,
    ),
)
DEEP = (
    *ORACLE,
    *PACKING,
    *GIT,
    *OPENSSL,
    _need(
        "llvm-19",
        "lists the pure core's external symbols, and names functions in sanitizer reports",
        "the checks `wasm` and `tsan` fail",
        command="llvm-nm-19",
    ),
    _need(
        "libclang-rt-19-dev",
        "clang's sanitizers and fuzzer",
        "the sanitizers use g++, and the check `fuzz` is skipped",
    ),
    _need(
        "clang-tidy-19",
        "finds likely bugs",
        "the check `clang-tidy` is skipped",
        command="clang-tidy-19",
    ),
    _need(
        "iproute2",
        "creates the networks for partition tests",
        "the check `outages` is skipped",
        command="ip",
    ),
    _need(
        "firefox-esr",
        "runs the browser tests in a second browser",
        "the check `firefox` is skipped",
        command="firefox-esr",
    ),
)

WEBKIT = (
    _need(
        "webkit2gtk-driver",
        "runs the browser tests in Safari's engine",
        "the check `webkit` is skipped",
        command="WebKitWebDriver",
    ),
    _need("xvfb", "a display for WebKit", "the check `webkit` is skipped", command="Xvfb"),
)

SANDBOX = (
    _need(
        "bubblewrap",
        "isolates submitted code from this machine",
        "submissions run as another user, or unprotected",
        command="bwrap",
        why="It is small and designed for sandboxing. systemd-run needs systemd, which containers "
        "lack.",
    ),
)
# Checking the solutions of five exercises takes 13 CPU seconds with g++ alone, and 7 with these.
FAST_COMPILE = (
    CLANG,
    _need("lld-19", "links what clang compiles", "linking takes longer", command="ld.lld-19"),
    _need("ccache", "caches compilation results", "grading takes longer", command="ccache"),
)

CROSS = (
    Need(
        ("cross",),
        "the C and C++ libraries with which clang compiles handouts for the other architecture",
        "handouts need an emulator on that architecture",
        is_toolchain=True,
    ),
)
EMULATOR = (
    _need(
        "qemu-user",
        "runs arm64 programs on x86-64",
        "the check `arm64` is skipped",
        command="qemu-aarch64",
    ),
    _need(
        "libgcc-s1-arm64-cross",
        "the unwinder that glibc loads in an emulated program",
        "a crash on arm64 names no function, which fails the check `arm64`",
    ),
)

NO_VOLUME = "no PDF and no EPUB can be made"
PAPER = (_need("fonts-dejavu-core", "glyphs that the book's fonts lack", "a PDF may lack them"),)
PRINTING = (  # the tests have a browser already
    _need(
        "chromium-headless-shell|chromium|chromium-browser",  # the last installs Ubuntu's snap
        "renders pages and covers for print",
        NO_VOLUME,
        command="chromium-headless-shell|chromium",
        needed=True,
    ),
)
CHINESE = (
    _need("fonts-arphic-gbsn00lp", "a Song face for print", "Chinese text uses a fallback font"),
    _need("fonts-wqy-microhei", "a Hei face for print", "Chinese headings use a fallback font"),
)
PRINT_VALIDATORS = (
    _need("epubcheck", "validates EPUB files", "the check `paper` is skipped"),
    _need("default-jre-headless", "runs epubcheck", "the check `paper` is skipped", command="java"),
    _need("poppler-utils", "reads a PDF", "the check `paper` is skipped", command="pdftotext"),
)
JAVA = (
    _need(
        "default-jre-headless",
        "runs TLC, the TLA+ model checker",
        "`./book traces` fails, and the check `traces` is skipped",
        command="java",
    ),
)
PROJECT_LANGUAGES = (
    _need(
        "golang-go",
        "builds students' Raft projects in Go",
        "projects in Go are listed for review instead of graded",
        command="go",
    ),
    _need(
        "default-jdk-headless",
        "builds students' Raft projects in Java",
        "projects in Java are listed for review instead of graded",
        command="javac",
    ),
)
MAVEN = (
    _need(
        "maven",
        "downloads TLC",
        "`./book traces` needs --jar, and the check `traces` is skipped",
        command="mvn",
        why="Debian does not package TLC.",
    ),
)


def _without(needs: tuple[Need, ...], *names: str) -> tuple[Need, ...]:
    return tuple(need for need in needs if need.name not in names)


def _only(needs: tuple[Need, ...], *names: str) -> tuple[Need, ...]:
    return tuple(need for need in needs if need.name in names)


TEXT = UNIFDEF + SYMBOLS + NODE  # all that the chapters and docs are built with
STAGES = COMPILE + HTTP + STORE + GTEST + BENCH
CHECKED = STAGES + SYMBOLS + WASM + NODE + TEST + PYTHON3
LIGHT = _without(DEEP, "clang-tidy-19", "firefox-esr")
TOOLS = CHECKED + GRAPHVIZ + GTEST_SOURCES + SANDBOX + GETTEXT + LIGHT + PROCPS
GROUPS: dict[str, tuple[Need, ...]] = {
    "stage": COMPILE + HTTP + STORE + GTEST,
    "picture": COMPILE + HTTP + STORE + GTEST + NODE,
    "raftcheck": _without(COMPILE, "unifdef") + JSON + PYTHON3,  # the C++ starter uses make
    "cluster": CLUSTER + CURL,
    "cluster-etcd": CLUSTER + ETCDCTL,
    "shell": CLUSTER + CURL + ETCDCTL,
    "kubernetes": CLUSTER + OPENSSL,
    "exercise": COMPILE + HTTP + STORE + SYMBOLS + GTEST + NODE,
    "handout": COMPILE + HTTP + STORE + SYMBOLS + GTEST + NODE + FAST_COMPILE + CROSS,
    "own": COMPILE + HTTP + STORE + GTEST + NODE + GIT,
    "grade": COMPILE + HTTP + STORE + SYMBOLS + GTEST + NODE + SANDBOX + FAST_COMPILE,
    "project": _without(COMPILE, "unifdef") + JSON + SANDBOX,
    "project-class": COMPILE + JSON + SANDBOX + PROJECT_LANGUAGES,
    "prompt": UNIFDEF
    + SYMBOLS
    + NODE
    + JSON
    + GTEST_SOURCES
    + _only(WASM, "clang-19", "lld-19", "binaryen"),
    "text": TEXT,
    "published": NODE + BROWSER,
    "read": TEXT + CMAKE + WASM + GTEST_SOURCES + JSON_IN_PAGE,
    "translate": TEXT + GETTEXT,
    "paper": NODE + PAPER + PRINTING,
    "paper-zh": NODE + PAPER + PRINTING + CHINESE,
    "package": COMPILE + HTTP + STORE + PACKING,
    "bare": BROWSER + NODE + DEBOOTSTRAP + OPENSSL,
    "bench": COMPILE + HTTP + STORE + BENCH + PEER + OPENSSL,
    "java": JAVA,
    "tlc": JAVA + MAVEN,
    # The groups of the checks. A stored result is valid for the versions of its check's group.
    "none": (),
    "excerpts": UNIFDEF + SYMBOLS,
    "site": TEXT,
    "core": _without(COMPILE + GTEST, "make", "liblmdb-dev") + FAST_COMPILE,
    "stages": STAGES + SYMBOLS + FAST_COMPILE,
    "chapters": STAGES + SYMBOLS + FAST_COMPILE + NODE + CURL + ETCDCTL + PYTHON3,
    "test": _without(CHECKED, "clang-format-16"),
    "lint": NODE,
    "clang-format": _only(TEST, "clang-format-16"),
    "readme": DEBOOTSTRAP + GIT + TEXT,
    "sanitizers": STAGES + FAST_COMPILE + LIGHT,
    "tools": TOOLS,
    "tool-tests": TOOLS + CURL + PAPER,
    "grading": TOOLS + CROSS,
    "project-grading": TOOLS + PROJECT_LANGUAGES,
    # Installed in advance, because an upgraded C library would break the builds of other checks.
    "commands": TOOLS + CROSS + CURL + ETCDCTL + GDB + PAPER + PEER + JAVA + MAVEN,
    "arm64": STAGES + SYMBOLS + NODE + FAST_COMPILE + CROSS + EMULATOR,
    "traces": STAGES + FAST_COMPILE + JAVA + MAVEN,
    "mutants": STAGES + FAST_COMPILE + SANDBOX,
    "tidy": TOOLS + _without(DEEP, "firefox-esr"),
    "firefox": TOOLS + _without(DEEP, "clang-tidy-19"),
    "webkit": TOOLS + WEBKIT,
    "deep": CHECKED
    + CURL
    + GRAPHVIZ
    + GTEST_SOURCES
    + SANDBOX
    + GETTEXT
    + DEEP
    + PAPER
    + PRINT_VALIDATORS,
}
