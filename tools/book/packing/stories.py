"""Four ways to the book's code without a checkout, each as far as its main job."""

from __future__ import annotations

import base64
import json
import re
import shutil
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from pathlib import Path

from book.common import process, sources
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.cluster import members, older
from book.packing.machines import Here
from book.packing.packages import Packages

EXAMPLE = ROOT / "docs" / "reference" / "in-your-program"
PAGE = ROOT / "docs" / "reference" / "installing.rst"
HOST = Path(__file__).with_name("host")
APPLIED = "applied hello at 2\n"
PROGRAMS = ("raftkv", "raftwitness", "raftetcd")
# Programs of the first release, by the target that they were linked with.
OLDER = {"raft": "raft/probes", "node": "node/cluster/tour", "kv": "kv/raftkv"}
PATIENCE = 120  # seconds for a cluster of one to take a write
Browse = Callable[[Path], None]  # opens a book from the disk, or raises a Refusal


def every(machine: Here, packages: Packages, browse: Browse) -> dict[str, Callable[[], None]]:
    """In an order in which none finds what another has installed."""
    return {
        "the .deb": partial(deb, machine, packages.deb, browse),
        "the tarball": partial(tarball, machine, packages.tarball, browse),
        "FetchContent": partial(fetched, machine),
        "find_package": partial(found, machine, packages.deb),
    }


def deb(machine: Here, file: Path, browse: Browse) -> None:
    _works(machine, machine.install(machine.bring(file)), browse)
    machine.remove()


def tarball(machine: Here, file: Path, browse: Browse) -> None:
    machine.run("tar", "-xf", machine.bring(file), "-C", machine.home)
    [named] = re.findall(r"apt-get install (lib.*)", PAGE.read_text(encoding="utf-8"))
    machine.get(named)
    _works(machine, machine.home / file.name.removesuffix(".tar.gz"), browse)


def fetched(machine: Here) -> None:
    machine.get("cmake make g++ git")
    book = machine.home / "book"
    for file in sources.files():
        copy = machine.seen(book) / file.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)
    git = ("git", "-C", book, "-c", "user.name=book", "-c", "user.email=book@localhost")
    for words in (("init", "-b", "main"), ("add", "."), ("commit", "--no-gpg-sign", "-qm", "Book")):
        machine.run(*git, *words)
    where = _hosted(machine, "fetched", ["raft"], f"-DBOOK_URL=file://{book}", "-DBOOK_COMMIT=main")
    targets = re.findall(r"^\.\.\. (\w+)", machine.run("make", "-C", where, "help"), re.MULTILINE)
    _expect([name for name in targets if name.endswith("_test") or "scene" in name], [])
    built = sorted(path.name for path in machine.seen(where).rglob("libraft_step_by_step_*.a"))
    _expect([name for name in built if re.search("http|server|node|sim", name)], [])


def found(machine: Here, file: Path, *how: str) -> None:
    machine.get("cmake make g++")
    prefix = machine.install(machine.bring(file))
    machine.get("libcpp-httplib-dev libssl-dev libmicrohttpd-dev nlohmann-json3-dev libyaml-dev")
    _hosted(machine, "found", list(OLDER), f"-DCMAKE_PREFIX_PATH={prefix}", *how)


def _hosted(machine: Here, name: str, plain: list[str], *how: str) -> Path:
    """Builds the page's example in a project that makes it hard, with older programs beside it."""
    host, where = machine.bring(HOST), machine.home / name
    shutil.copytree(EXAMPLE, machine.seen(host / "example"), dirs_exist_ok=True)
    there = []
    for target in plain:
        shown = ["git", "show", f"{older.FIRST}:code/{OLDER[target]}_main.cpp"]
        if (done := process.run(shown, cwd=ROOT)).ok:  # a clone may not reach back so far
            machine.seen(host / f"older_{target}.cpp").write_text(done.output, encoding="utf-8")
            there.append(target)
    unity = ("-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=0")
    given = ("-G", "Unix Makefiles", f"-DOLDER={';'.join(there)}", *unity, *how)
    machine.run("cmake", "-S", host, "-B", where, *given)
    machine.run("cmake", "--build", where, "-j", "2")
    _expect(machine.run(where / "example" / "hello"), APPLIED)
    return where


def _works(machine: Here, prefix: Path, browse: Browse) -> None:
    for program in PROGRAMS:
        _expect(machine.run(prefix / "bin" / program, "--version").split()[0], program)
        unit = machine.seen(prefix / f"lib/systemd/system/{program}.service").read_text()
        manual = machine.seen(prefix / f"share/man/man1/{program}.1").read_text()
        _expect((f"ExecStart={program}\n" in unit, r"\-\-data\-dir" in manual), (True, True))
    with _member(machine, prefix / "bin" / "raftkv") as address:
        _ask(f"{address}/kv/color", "PUT", b"blue")
        _expect(_ask(f"{address}/kv/color", "GET").strip(), b"blue")
    with _member(machine, prefix / "bin" / "raftetcd") as address:
        key, value = (base64.b64encode(text).decode() for text in (b"color", b"blue"))
        _ask(f"{address}/v3/kv/put", "POST", json.dumps({"key": key, "value": value}).encode())
        read = _ask(f"{address}/v3/kv/range", "POST", json.dumps({"key": key}).encode())
        _expect(json.loads(read)["kvs"][0]["value"], value)
    _raftcheck_works(machine, prefix)
    browse(machine.seen(prefix / "share" / "raft-step-by-step" / "book"))


def _raftcheck_works(machine: Here, prefix: Path) -> None:
    """The installed program needs no checkout to write a starter and to test it."""
    raftcheck, folder = prefix / "bin" / "raftcheck", machine.home / f"starter-{prefix.name}"
    manual = machine.seen(prefix / "share/man/man1/raftcheck.1").read_text()
    _expect(r"\-\-until" in manual, True)
    machine.get("python3")
    machine.run(raftcheck, "--new", "python", folder)
    test = ("--until", "store", "--out", folder, "--", "python3", folder / "node.py")
    done = process.run(machine.command([raftcheck, *map(str, test)]), timeout=PATIENCE)
    _expect((done.code, machine.seen(folder / "failure.html").exists()), (1, True))


@contextmanager
def _member(machine: Here, program: Path) -> Iterator[str]:
    """A cluster of one, and where its clients reach it."""
    [port] = members.free(1)
    address, data = f"http://127.0.0.1:{port}", machine.home / f"{program.name}-{port}"
    flags = ["--listen-client-urls", address, "--listen-peer-urls", f"http://127.0.0.1:{port + 1}"]
    command = machine.command([program, "--data-dir", data, *flags])
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as member:
        try:
            yield address
        except Refusal as refusal:
            member.kill()
            raise Refusal(f"{refusal}\n{member.communicate()[1].decode()[-2000:]}") from None
        finally:
            member.kill()


def _ask(address: str, method: str, body: bytes | None = None) -> bytes:
    """Again and again, for it has to begin and to elect itself first."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    until = time.monotonic() + PATIENCE
    while True:
        try:
            with opener.open(
                urllib.request.Request(address, body, method=method), timeout=30
            ) as got:
                return bytes(got.read())
        except OSError as error:
            if time.monotonic() > until:
                raise Refusal(f"{method} {address}: {error}") from None
            time.sleep(0.2)


def _expect(got: object, wanted: object) -> None:
    if got != wanted:
        raise Refusal(f"expected {wanted!r}, got {got!r}")
