"""Objects for WebAssembly, made by the compiler that the pages have, and kept by content, for all
clones of a user.

The npm package @yowasp/clang is clang and wasm-ld as one WebAssembly module. Here it runs under
Node, in a few processes side by side; in a reader's browser it compiles the reader's file. Where a
native clang is new enough for its headers, that one compiles here, in a quarter of the time, and
the linker that belongs to it links.
"""

from __future__ import annotations

import json
import queue
import shutil
import tarfile
import tempfile
import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import BUILD, CACHE, ROOT
from book.common.refusal import Refusal
from book.cpp import cmake
from weave.digests import digest

HERE = ROOT / "tools" / "book" / "wasm"
SCRIPTS = ROOT / "tools" / "site" / "play" / "js" / "compiler"
PACKAGE = ROOT / "node_modules" / "@yowasp" / "clang"
LLVM = PACKAGE / "gen" / "llvm.core.wasm"
FORGOTTEN = 3 * 86400  # seconds
NATIVE = ("clang++-19", "clang++-20", "clang++-21", "clang++-22")  # that read the module's headers
# Node turns WebAssembly into machine code quickly, and then what runs often once more, better. That
# costs as much as it saves for so many objects.
WORTH_OPTIMISING = 80
_kept = CACHE / "objects"
# Precompiled headers name the files that they were read from, so each place of a clone has its own.
_named = BUILD / "play" / f"precompiled-{digest(str(ROOT))[:8]}"


@dataclass(frozen=True)
class Order:
    """One thing to be made: `how` is precompile, compile, merge or link."""

    how: str
    source: str = ""
    files: dict[str, str] = field(default_factory=dict, hash=False)  # texts, by name
    bytes: dict[str, Path] = field(default_factory=dict, hash=False)  # made before, by name
    pch: str = ""
    objects: tuple[str, ...] = ()
    flags: tuple[str, ...] = ()  # additional ones, for the compiler

    @property
    def out(self) -> Path:
        """Where the result is kept."""
        return (_named if self.how == "precompile" else _kept) / self._digest

    @cached_property
    def _digest(self) -> str:
        """Of everything that the result depends on. What was made before has its own digest in its
        name."""
        made_before = sorted((name, path.name) for name, path in self.bytes.items())
        joins = (SCRIPTS / "toolchain.js").read_text(encoding="utf-8")
        return digest(
            toolchain()
            + (joins if self.how in ("merge", "link") else "")
            + json.dumps(
                [
                    self.how,
                    self.source,
                    self.pch,
                    self.objects,
                    sorted(self.files.items()),
                    made_before,
                    *self.flags,
                ]
            )
        )[:32]

    def asked(self) -> dict[str, Any]:
        return {
            "how": self.how,
            "source": self.source,
            "files": self.files,
            "bytes": {k: str(v) for k, v in self.bytes.items()},
            "pch": self.pch,
            "objects": self.objects,
            "flags": self.flags,
            "out": str(self.out),
        }


@contextmanager
def kept_in(place: Path) -> Iterator[None]:
    """Results are kept elsewhere for a while: what was made before is not found."""
    global _kept, _named
    before, (_kept, _named) = (_kept, _named), (place, place)
    try:
        yield
    finally:
        _kept, _named = before


def version() -> str:
    """Of the compiler, as npm has it."""
    return str(json.loads((PACKAGE / "package.json").read_text(encoding="utf-8"))["version"])


@cache
def native() -> str:
    """The clang that compiles here, if there is one."""
    return next((path for name in NATIVE if (path := shutil.which(name))), "")


@cache
def linker() -> str:
    """The wasm-ld that belongs to it, if it is there: native.mjs takes it."""
    return shutil.which(native().replace("clang++", "wasm-ld")) or "" if native() else ""


@cache
def _programs() -> str:
    """What the native compiler and linker say of themselves."""
    there = [program for program in (native(), linker()) if program]
    return "".join(process.run([program, "--version"], timeout=60).output for program in there)


def toolchain() -> str:
    """What decides how things are compiled."""
    return version() + _programs() + (SCRIPTS / "flags.js").read_text(encoding="utf-8")


def unpacked(sysroot: Path) -> Path:
    """A folder of what is in the archive, for a native compiler."""
    place = sysroot.with_name(f"sysroot-{digest(sysroot.read_bytes())[:8]}")
    if not place.exists():
        draft = Path(tempfile.mkdtemp(prefix="sysroot-", dir=place.parent))
        with tarfile.open(sysroot) as files:
            files.extractall(draft)
        try:
            draft.rename(place)
        except OSError:  # somebody else was faster
            shutil.rmtree(draft)
    return place


def make(orders: Iterable[Order], sysroot: Path, tell: cmake.Tell | None = None) -> None:
    """Makes what is not there yet. Raises Refusal with what the compiler says of the first that it
    does not take."""
    for place in (_kept, _named):
        place.mkdir(parents=True, exist_ok=True)
    todo = list({order.out: order for order in orders if not order.out.exists()}.values())
    if not todo:
        return
    waiting: queue.SimpleQueue[Order] = queue.SimpleQueue()
    for order in todo:
        waiting.put(order)
    crew = _Crew(waiting, len(todo), sysroot, tell)
    threads = [threading.Thread(target=crew.work) for _ in range(min(cmake.JOBS, len(todo)))]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if crew.complaints:
        raise Refusal(
            "part of an exercise does not compile to WebAssembly:\n" + crew.complaints[0][:4000],
            "fix the code",
        )


def forget(wanted: Iterable[Order]) -> None:
    """Throws away what nobody wanted for some days; until then a branch may want it again."""
    for order in wanted:
        order.out.touch()
    for path in [*_kept.iterdir(), *_named.iterdir()]:
        if time.time() - path.stat().st_mtime > FORGOTTEN:
            path.unlink()


class _Crew:
    def __init__(
        self, waiting: queue.SimpleQueue[Order], total: int, sysroot: Path, tell: cmake.Tell | None
    ) -> None:
        self.waiting, self.total, self.tell = waiting, total, tell
        optimised = total >= WORTH_OPTIMISING and not native()
        self.command = ["node", *([] if optimised else ["--liftoff-only"])]
        self.command += [str(HERE / "compile.mjs"), str(LLVM), str(sysroot)]
        if native():
            self.command += [native(), str(unpacked(sysroot))]
        self.done = 0
        self.complaints: list[str] = []

    def work(self) -> None:
        """One process of the compiler, until nothing waits or something went wrong."""
        with process.talk(self.command, cmake.HUGE_PAGES) as compiler:
            while not self.complaints:
                try:
                    order = self.waiting.get_nowait()
                except queue.Empty:
                    break
                made = order.out.exists()  # by somebody else, meanwhile
                self._hear(order, {"code": 0} if made else compiler.ask(order.asked()))

    def _hear(self, order: Order, answer: dict[str, Any] | None) -> None:
        said = answer or {"code": 1, "said": "the compiler process exited"}
        if said["code"] != 0:
            self.complaints.append(f"{order.how} {order.source}\n{said.get('said', '')}")
        self.done += 1
        if self.tell:
            self.tell(self.done, self.total, order.source or order.how)
