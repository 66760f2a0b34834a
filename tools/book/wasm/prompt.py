"""Builds the finished raftetcd as one WebAssembly module, for the etcdctl prompt in the pages.

tools/site/prompt/README.md says which parts of the server the module replaces.
"""

import re
import shutil
import sys
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.common.paths import PAGE_SERVER, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake, probes
from book.wasm import archive, compiler, evening, objects, packs
from book.wasm.objects import Order
from weave.locks import exclusive
from weave.trees.history import History

FOLDER = ROOT / "tools" / "site" / "prompt"
MODULE = PAGE_SERVER
DOWNLOAD = MODULE.with_suffix(".wasm.gz")  # because a static host may not compress it
LICENSES = MODULE.with_suffix(".licenses.txt")
RULE = "-" * 72 + "\n"  # between the sections of a file of licences
PRELUDE = "code/prelude.hpp"
# The sources of each object, as patterns for their paths below code/.
UNITS = (
    r"etcdserver/(v3_server|services/.*)",
    r"server/.*",
    r"etcdserver/((rpc|access|tokens|peers|encoding)/.*|monitoring/(corruption_monitor|store_log))",
    r"etcdserver/gateway/(gateway|json_routes)",
    r"programs/raftetcd_main|raftdaemon/(process|bootstrap|restart|listeners|listen_urls|fatal"
    r"|etcd_flags|members_api|log_lines|log_output|snapshot_log|deleted_data|release)",
    r"rafthttp/(?!certificate|dial|handshake|http_connections|keep_alive|listener|tls|urls).*"
    r"|raftnet/worker_pool",
    r"(base|fs|bolt|csp|raftpb)/.*",
    *(f"{name}/.*" for name in "raft backend apply etcdserverpb wal snap node mvcc".split()),
    *(f"{name}/.*" for name in ("auth", "lease", "watch")),
    r"[^/]*",  # the page's own sources
)
UNUSED = re.compile(r"_test|_fuzz|(?<!raftetcd)_main|posix|oracle/|examples/|witness|jwt")
# These headers are empty, because prelude.hpp declares what the server takes from them.
EMPTY_HEADERS = (
    *(f"openssl/{name}.h" for name in ("crypto", "evp", "rand", "sha", "ssl")),
    *("sys/file.h", "sys/resource.h", "sys/un.h"),
)
# The libraries have no exceptions, so a `catch` in the server compiles but never runs.
COMPILE = (
    *("--target=wasm32-wasip1", "-std=c++23", "-O1", "-w", "-nostdinc", "-Icode"),
    *("-fignore-exceptions", "-U__cpp_exceptions", "-DJSON_NOEXCEPTION"),
    *("-Xclang", "-disable-llvm-verifier", "-DRAFT_CHECK_INVARIANTS=true"),
    *("-D_WASI_EMULATED_SIGNAL", "-D_LIBCPP_HARDENING_MODE=_LIBCPP_HARDENING_MODE_FAST"),
    *(f"-isystemusr/include{folder}" for folder in ("/c++/v1", "", "/wasm32-wasip1")),
)
LINK = (
    *("--no-entry", "--export=__wasm_call_ctors", "--import-memory", "--strip-all"),
    *("--fatal-warnings", "--wrap=mkdir"),  # see disk.cpp
    *("--stack-first", "-z", "stack-size=262144", "-Lusr/lib/wasm32-wasip1"),
    *("-lwasi-emulated-signal", "-lc++", "-lc++abi", "-lc"),
    "usr/lib/wasm32-unknown-wasip1/libclang_rt.builtins.a",
)
# Only the scheduler unwinds a stack, so no call of JavaScript has to be prepared for it.
ASYNCIFY = (
    *("--asyncify", "--pass-arg=asyncify-ignore-imports", "-O1"),
    *(f"--enable-{name}" for name in ("bulk-memory", "nontrapping-float-to-int", "sign-ext")),
)


def absent() -> str:
    """Says in a few words what the build lacks; empty if it lacks nothing."""
    programs = {"clang-19": objects.native(), "lld-19": objects.linker()}
    programs["binaryen"] = shutil.which("wasm-opt") or ""
    missing = [package for package, path in programs.items() if not path]
    if not missing:
        return compiler.absent()
    return f"{', '.join(missing)} {'is' if len(missing) == 1 else 'are'} not installed"


def place(tell: cmake.Tell | None = None) -> None:
    """Puts the module where the site finds it, or removes it if a tool is missing. Objects and
    modules are kept by content with those of the exercises."""
    if absent():
        for path in (MODULE, DOWNLOAD, LICENSES):
            path.unlink(missing_ok=True)
        return
    tree = _tree()
    units = [_unit(number, pattern, tree) for number, pattern in enumerate(UNITS)]
    binaryen = process.run(["wasm-opt", "--version"], timeout=60).output
    inputs = {unit.source: unit.out for unit in units}
    module = Order("link", bytes=inputs, flags=(*LINK, *ASYNCIFY, binaryen))
    with exclusive(MODULE.with_suffix(".lock")):
        if not module.out.exists():
            with tempfile.TemporaryDirectory(prefix="book-") as scratch:
                _build(Path(scratch), units, module, tell or (lambda *_: None))
        module.out.touch()  # see objects.forget
        archive.place(LICENSES, _licenses().encode())
        archive.place(DOWNLOAD, archive.pressed(module.out.read_bytes()))
        archive.place(MODULE, module.out.read_bytes())


def _licenses() -> str:
    """The module links the same C and C++ libraries as the exercises, and the JSON library."""
    own = (FOLDER / "licenses.txt").read_text(encoding="utf-8")
    shared = (objects.SCRIPTS / "licenses.txt").read_text(encoding="utf-8")
    llvm, libc = license_of("libc++abi", shared), license_of("wasi-libc", shared)
    return RULE.join([own, f"libc++, libc++abi and compiler-rt\n\n{llvm}", f"wasi-libc\n\n{libc}"])


def license_of(name: str, licenses: str) -> str:
    """Returns the text of the one section of `licenses` whose heading has `name`."""
    sections = (section.partition("\n\n") for section in licenses.split(RULE)[1:])
    [text] = [text for heading, _, text in sections if name in heading]
    return text


def _tree() -> dict[str, str]:
    """Returns the last stage, with the probes, the page's own sources and its headers."""
    history = History()
    tree = dict(history.tree(history.story.last))
    tree |= probes.added(tree, history.index(history.story.last), probes.table())
    for path in (FOLDER / "server").rglob("*.*"):
        name = path.relative_to(FOLDER / "server").as_posix().removeprefix("replaced/")
        tree[f"code/{name}"] = path.read_text(encoding="utf-8")
    return tree


def _unit(number: int, pattern: str, tree: dict[str, str]) -> Order:
    name = f"unit{number}.cpp"
    sources = (path for path in tree if re.fullmatch(rf"code/({pattern})\.cpp", path))
    used = sorted(path.removeprefix("code/") for path in sources if not UNUSED.search(path))
    files = packs.closure(name, {**tree, name: "".join(f'#include "{path}"\n' for path in used)})
    files |= {path: tree[path] for path in (PRELUDE, "code/httplib.h")}
    return Order("compile", name, files, flags=(*COMPILE, *EMPTY_HEADERS))


def _build(where: Path, units: Sequence[Order], module: Order, tell: cmake.Tell) -> None:
    def run(*command: str | Path) -> None:
        done = process.run(command, cwd=where, timeout=cmake.PATIENCE)
        if not done.ok:
            raise Refusal(
                f"raftetcd does not build for the pages:\n{done.output[:6000]}",
                "fix the code, or see tools/site/prompt/README.md",
            )

    def compile_unit(unit: Order) -> None:
        run(objects.native(), *COMPILE, "-include-pch", "prelude.pch", "-c", unit.source)
        archive.place(unit.out, (where / unit.source).with_suffix(".o").read_bytes())
        tell(sum(each.out.exists() for each in units), len(units) + 1, "the server")

    files = {f"code/{header}": "" for header in EMPTY_HEADERS}
    for unit in units:
        files |= unit.files
    for name, text in files.items():
        archive.place(where / name, text.encode())
    (where / "usr").symlink_to(compiler.unpacked_sysroot())
    (where / "code" / "nlohmann").symlink_to(evening.NLOHMANN)

    if missing := [unit for unit in units if not unit.out.exists()]:
        run(objects.native(), *COMPILE, "-fpch-instantiate-templates", PRELUDE, "-o", "prelude.pch")
        with ThreadPoolExecutor(cmake.JOBS) as pool:
            list(pool.map(compile_unit, missing))
    run(objects.linker(), *(unit.out for unit in units), *LINK, "-o", "linked.wasm")
    run("wasm-opt", "linked.wasm", *ASYNCIFY, "-o", MODULE.name)
    archive.place(module.out, (where / MODULE.name).read_bytes())


if __name__ == "__main__":  # for book/exercises/scripts.py
    try:
        if sys.argv[1:] == ["--absent"]:
            print(absent())
        else:
            place()
    except Refusal as refusal:
        sys.exit(str(refusal))
