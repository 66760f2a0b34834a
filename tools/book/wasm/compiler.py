"""Builds what a page needs to compile and grade exercises, in build/play/compiler.

`place` builds all of it. `place_shared`, `place_pack`, `place_chapter`, `place_evening` and
`place_threads` each build one part, for a reader who is waiting for that part.
"""

from __future__ import annotations

import json
import shutil
import threading
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from book.common.paths import PAGE_COMPILER
from book.cpp import cmake
from book.exercises import model, page
from book.listings import offer
from book.wasm import archive, bundle, evening, objects, packs, parts, threads
from book.wasm.listings import pack as chapter_packs
from book.wasm.objects import Order
from weave.digests import digest
from weave.locks import exclusive

SYSROOT = PAGE_COMPILER.parent / "sysroot.tar"
FACTS = PAGE_COMPILER / "compiler.json"  # written last: pages may use the compiler once it exists
SAMPLE_BYTES, SAMPLE_STRIDE = 1 << 17, 20  # the compressed size is estimated from every 20th block

# Batches of orders. The orders of one batch are independent, and need the earlier batches.
Batches = Sequence[Sequence[Order]]


def absent() -> str:
    """What is missing, in a few words; or nothing."""
    missing = [
        name
        for name, there in (
            ("node", shutil.which("node")),
            ("@yowasp/clang", objects.LLVM.exists()),
            ("googletest", parts.GOOGLETEST.exists()),
            ("nlohmann-json3-dev", evening.NLOHMANN.exists()),
        )
        if not there
    ]
    if not missing:
        return ""
    return f"{', '.join(missing)} {'is' if len(missing) == 1 else 'are'} not installed"


def place(tell: cmake.Tell | None = None) -> None:
    """Builds the compiler, the thread scenes and all packs, and lists their sizes in sizes.json.
    Objects that are in the cache are not compiled again."""
    _sysroot()
    todo = [packs.pack(exercise) for exercise in model.load_all() if page.packed(exercise)]
    chapters = {slug: chapter_packs.for_page(slug) for slug in offer.record()}
    every: list[packs.Pack | chapter_packs.ChapterPack] = [*todo, *chapters.values()]
    of_threads, threaded = threads.orders()
    of_steps, for_steps = evening.orders()
    shared = _shared_batches()
    batches = (
        _headers(),
        [*shared[0], *of_threads, *of_steps, *(order for pack in every for order in pack.first)],
        [*shared[1], threaded, *(order for pack in every for order in pack.then.values())],
        list(for_steps.values()),
    )
    _Progress(batches, tell).build(batches)
    objects.forget(order for batch in batches for order in batch)
    _shared(_Progress([], None), exact=True)
    evening.write_pack(for_steps)
    for slug, chapter in chapters.items():
        archive.place(PAGE_COMPILER / offer.pack_of(slug), chapter.data())
    facts = json.loads(FACTS.read_text(encoding="utf-8"))
    sizes = {
        "compiler": sum(facts[name]["pressed"] for name in ("llvm", "sysroot", "gtest")),
        "threads": threads.write_archive(threaded),
        "exercises": {pack.exercise.id: _write_pack(pack) for pack in todo},
    }
    archive.place(PAGE_COMPILER / "sizes.json", json.dumps(sizes, indent=1).encode())


def place_shared(tell: cmake.Tell | None = None) -> None:
    """Builds what all C++ exercises download, and the precompiled headers that packs need."""
    _sysroot()
    progress = _Progress([*_shared_batches(), _headers()], tell)
    _in_parallel(partial(_shared, progress), partial(progress.build, [_headers()]))


def place_pack(exercise: model.Exercise, tell: cmake.Tell | None = None) -> None:
    """Builds one exercise's pack and whatever else the page needs to grade that exercise."""
    _sysroot()
    pack = packs.pack(exercise)
    batches = [_headers(pack.first), pack.first, list(pack.then.values())]
    compiles = page.compiles(exercise)
    progress = _Progress([*batches, *(_shared_batches() if compiles else [])], tell)
    others: list[Callable[[], None]] = [partial(_bundle, "runner")]
    if compiles:
        others = [partial(_shared, progress), bundle.place_scripts]
    _in_parallel(partial(progress.build, batches), *others)
    _write_pack(pack)


def place_chapter(
    pack: chapter_packs.ChapterPack, path: Path, tell: cmake.Tell | None = None
) -> None:
    """Builds a chapter's pack at `path`, and the compiler that the page needs for it."""
    _sysroot()
    batches = [_headers(pack.first), pack.first, list(pack.then.values())]
    progress = _Progress([*batches, *_shared_batches()], tell)
    _in_parallel(partial(progress.build, batches), partial(_shared, progress))
    archive.place(path, pack.data())


def place_evening(tell: cmake.Tell | None = None) -> None:
    """Builds the pack of "Raft in an evening"; the page asks for the compiler separately."""
    _sysroot()
    compiled, linked = evening.orders()
    batches = [_headers(compiled), compiled, list(linked.values())]
    _Progress(batches, tell).build(batches)
    evening.write_pack(linked)


def place_threads(tell: cmake.Tell | None = None) -> None:
    """Builds the program of the thread scenes and the worker script that runs it."""
    _sysroot()
    compiled, program = threads.orders()
    batches = [_headers(compiled), compiled, [program]]
    _in_parallel(partial(_Progress(batches, tell).build, batches), partial(_bundle, "runner"))
    threads.write_archive(program)


def unpacked_sysroot() -> Path:
    """Returns a folder with the compiler's headers and libraries, for a native clang."""
    _sysroot()
    return objects.unpacked(SYSROOT)


def remove() -> None:
    """Where it can't be made, pages have no editor for C++."""
    shutil.rmtree(PAGE_COMPILER, ignore_errors=True)


class _Progress:
    """Builds batches, possibly from several threads, and reports them as one count."""

    def __init__(self, batches: Batches, tell: cmake.Tell | None) -> None:
        wanted = {order.out for batch in batches for order in batch}
        self.missing = [path for path in wanted if not path.exists()]
        self.tell = tell
        self.telling = threading.Lock()
        if self.missing:
            self._report("starting the compiler")

    def build(self, batches: Batches) -> None:
        for batch in batches:
            if any(order.how == "precompile" for order in batch):
                # Two processes that precompile the same header would share a directory.
                with exclusive(_lock("headers")):
                    self._build(batch)
            else:
                self._build(batch)

    def _build(self, batch: Sequence[Order]) -> None:
        objects.make(batch, SYSROOT, lambda _done, _total, what: self._report(what))

    def _report(self, what: str) -> None:
        if self.tell:
            with self.telling:
                self.tell(sum(path.exists() for path in self.missing), len(self.missing), what)


def _in_parallel(*jobs: Callable[[], None]) -> None:
    """Waits for all jobs, then raises the exception of the first job that failed."""
    with ThreadPoolExecutor(len(jobs)) as pool:
        for running in [pool.submit(job) for job in jobs]:
            running.result()


def _lock(name: str) -> Path:
    return SYSROOT.with_name(f"{name}.lock")


def _headers(users: Sequence[Order] | None = None) -> list[Order]:
    """The precompiled headers that these orders include; by default, all of them."""
    return [
        parts.precompiled(name)
        for name in parts.HEADERS
        if users is None or any(order.pch == f"{name}.pch" for order in users)
    ]


def _shared_batches() -> Batches:
    compiled, merged = parts.gtest()
    return [compiled, [merged]]


def _write_pack(pack: packs.Pack) -> int:
    return archive.place(PAGE_COMPILER / page.pack_of(pack.exercise), pack.data())


def _bundle(script: str) -> None:
    bundle.bundle(objects.SCRIPTS / f"{script}.js", PAGE_COMPILER / f"{script}.js")


def _sysroot() -> None:
    """Extracts the compiler's headers and libraries, once for each version of the package."""
    stamp, wanted = SYSROOT.with_suffix(".stamp"), digest(objects.version(), parts.NEEDED.pattern)
    with exclusive(_lock("sysroot")):
        if not (SYSROOT.exists() and stamp.exists() and stamp.read_text() == wanted):
            archive.place(SYSROOT, parts.sysroot())
            stamp.write_text(wanted)


def _shared(progress: _Progress, exact: bool = False) -> None:
    """Builds the files that every C++ exercise downloads, and compiler.json, which lists them."""
    batches = _shared_batches()
    sizes: dict[str, dict[str, int]] = {}

    def toolchain() -> None:
        sizes["llvm"] = _llvm(exact)
        sizes["sysroot"] = _compressed("sysroot", SYSROOT.read_bytes())

    def scripts() -> None:
        _bundle("worker")
        _bundle("runner")

    with exclusive(_lock("compiler")):
        _in_parallel(partial(progress.build, batches), toolchain, scripts)
        files = {"gtest.o": batches[-1][0].out.read_bytes()}
        files |= {f"{name}.hpp": text.encode() for name, text in parts.HEADERS.items()}
        files |= {name: text.encode() for name, text in parts.gtest_headers().items()}
        sizes["gtest"] = _compressed("gtest", archive.tar(files))
        facts: dict[str, object] = {"version": _version(), **sizes}
        archive.place(FACTS, json.dumps(facts, sort_keys=True).encode())


def _version() -> str:
    """Another one if anything is that a browser keeps for good."""
    kept = [(PAGE_COMPILER / f"{name}.tar.gz").read_bytes() for name in ("sysroot", "gtest")]
    return f"{objects.version()}-{digest(objects.toolchain(), *kept)[:8]}"


def _compressed(name: str, data: bytes) -> dict[str, int]:
    """Writes NAME.tar.gz unless it already holds `data`; returns the raw and compressed sizes."""
    path, stamp = PAGE_COMPILER / f"{name}.tar.gz", SYSROOT.with_name(f"{name}.compressed")
    wanted = digest(data)
    if not (path.exists() and stamp.exists() and stamp.read_text() == wanted):
        archive.place(path, archive.pressed(data, 6))
        stamp.write_text(wanted)
    return {"raw": len(data), "pressed": path.stat().st_size}


def _llvm(exact: bool) -> dict[str, int]:
    """Copies the compiler's module and returns its sizes. Compressing all of it takes seconds, so
    the compressed size is estimated from samples unless `exact` is set."""
    path, note = PAGE_COMPILER / "llvm.wasm", PAGE_COMPILER.parent / "llvm.json"
    size = objects.LLVM.stat().st_size
    if note.exists() and path.exists() and path.stat().st_size == size:
        known = json.loads(note.read_text())
        if known["version"] == objects.version() and (known.get("exact") or not exact):
            return {"raw": known["raw"], "pressed": known["pressed"]}
    data = objects.LLVM.read_bytes()
    archive.place(path, data)
    step = SAMPLE_BYTES * SAMPLE_STRIDE
    starts = range(step // 2, size, step)
    sample = data if exact else b"".join(data[at : at + SAMPLE_BYTES] for at in starts)
    sizes = {"raw": size, "pressed": len(archive.pressed(sample, 6)) * size // len(sample)}
    noted = {"version": objects.version(), "exact": exact, **sizes}
    archive.place(note, json.dumps(noted).encode())
    return sizes
