"""Tests each way to use the book's code without a checkout: the .deb, the tarball, FetchContent and
find_package."""

import base64
import itertools
import json
import re
import shutil
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from functools import partial
from pathlib import Path

from book.cluster import members
from book.common import process, sources
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.cluster import pki
from book.packing import counter_kills
from book.packing.machines import LocalMachine
from book.packing.packages import Packages

EXAMPLE = ROOT / "docs" / "reference" / "in-your-program"
PAGE = ROOT / "docs" / "reference" / "installing.rst"
HOST = Path(__file__).with_name("host")
# Both examples restart their node, which then applies the first command a second time.
APPLIED = "applied hello at 2\n" * 2 + "applied again at 4\n"
APPLIED_THREADED = "applied hello at 3\n" * 2 + "applied again at 5\n"
PROGRAMS = ("raftkv", "raftwitness", "raftetcd")
# All that raftembed needs, and the CMake variables and libraries of what it must do without.
EMBED_PACKAGES = "libcpp-httplib-dev libssl-dev nlohmann-json3-dev"
NOT_FOUND = ("-DMICROHTTPD=OFF", "-DGNUTLS=OFF", "-DCLI_HPP=OFF", "-DYAML=OFF")
NOT_LINKED = r"microhttpd|gnutls|yaml|grpc|raftnet"
TIMEOUT = 120  # seconds for a single-member cluster to accept a write
Browse = Callable[[Path], None]  # opens a book from the disk, or raises a Refusal


def all_tests(
    machine: LocalMachine, packages: Packages, browse: Browse
) -> dict[str, Callable[[], None]]:
    """Returns the tests by name, ordered so that no test finds what an earlier one installed."""
    return {
        "the .deb": partial(deb, machine, packages.deb, browse),
        "the tarball": partial(tarball, machine, packages.tarball, browse),
        "FetchContent": partial(fetch_content, machine),
        "the counter by FetchContent": partial(fetched_counter, machine),
        "the counter from the .deb": partial(installed_counter, machine, packages.deb),
        "find_package": partial(find_package, machine, packages.deb),
    }


def deb(machine: LocalMachine, file: Path, browse: Browse) -> None:
    prefix = machine.install(machine.copy_in(file))
    _check_installation(machine, prefix, browse)
    _check_secure_cluster(machine, prefix / "bin" / "raftetcd")
    machine.remove()


def tarball(machine: LocalMachine, file: Path, browse: Browse) -> None:
    machine.run("tar", "-xf", machine.copy_in(file), "-C", machine.home)
    page = re.sub(r"\\\n *", "", PAGE.read_text(encoding="utf-8"))  # joins continued lines
    [libraries] = re.findall(r"apt-get install (lib.*)", page)
    machine.install_packages(libraries)
    _check_installation(machine, machine.home / file.name.removesuffix(".tar.gz"), browse)


def fetch_content(machine: LocalMachine) -> None:
    machine.install_packages("make git")
    book = machine.home / "book"
    for file in sources.files():
        copy = machine.local_path(book) / file.relative_to(ROOT)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, copy)
    machine.commit_all(book)
    machine.run("sh", book / "tools/toolchain.sh", "gcc", "cmake")
    build_dir = _build_host_project(
        machine, "fetched", f"-DBOOK_URL=file://{book}", "-DBOOK_COMMIT=main"
    )
    targets = re.findall(
        r"^\.\.\. (\w+)", machine.run("make", "-C", build_dir, "help"), re.MULTILINE
    )
    _expect([name for name in targets if name.endswith("_test") or "scene" in name], [])
    built = sorted(
        path.name for path in machine.local_path(build_dir).rglob("libraft_step_by_step_*.a")
    )
    _expect([name for name in built if re.search("http|server|node|sim", name)], [])


def fetched_counter(machine: LocalMachine) -> None:
    """Continues in the build directory of `fetch_content`."""
    machine.install_packages(EMBED_PACKAGES)
    machine.run("cmake", *NOT_FOUND, machine.home / "fetched")
    _check_counter(machine, machine.home / "fetched", kills=3)


def installed_counter(machine: LocalMachine, file: Path) -> None:
    machine.install_packages(f"make {EMBED_PACKAGES}")
    prefix = machine.install(machine.copy_in(file))
    header = machine.local_path(prefix / "include/raft-step-by-step/raftembed/replica.hpp")
    _expect([path.name for path in header.parent.iterdir()], [header.name])
    _expect(re.findall(r"#include (?!<\w+>).*", header.read_text(encoding="utf-8")), [])
    build_dir = _build_host_project(machine, "counter", f"-DCMAKE_PREFIX_PATH={prefix}")
    _check_counter(machine, build_dir, kills=100)


def _check_counter(machine: LocalMachine, build_dir: Path, kills: int) -> None:
    machine.run("cmake", "--build", build_dir, "--target", "counter", "-j", "2")
    link = machine.local_path(build_dir / "example/CMakeFiles/counter.dir/link.txt")
    _expect(re.findall(NOT_LINKED, link.read_text(encoding="utf-8")), [])
    counter_kills.check(machine.command, build_dir / "example" / "counter", kills)


def find_package(machine: LocalMachine, file: Path, *options: str) -> None:
    machine.install_packages("make")
    prefix = machine.install(machine.copy_in(file))
    machine.install_packages(
        "libcpp-httplib-dev libssl-dev libmicrohttpd-dev nlohmann-json3-dev libyaml-dev"
    )
    build_dir = _build_host_project(machine, "found", f"-DCMAKE_PREFIX_PATH={prefix}", *options)
    machine.run("cmake", "--build", build_dir, "--target", "threaded")
    _expect(machine.run(build_dir / "example" / "threaded"), APPLIED_THREADED)


def _build_host_project(machine: LocalMachine, name: str, *options: str) -> Path:
    """Builds the manual's example inside the strict project of host/, and returns the build
    directory."""
    host, build_dir = machine.copy_in(HOST), machine.home / name
    shutil.copytree(EXAMPLE, machine.local_path(host / "example"), dirs_exist_ok=True)
    unity = ("-DCMAKE_UNITY_BUILD=ON", "-DCMAKE_UNITY_BUILD_BATCH_SIZE=0")
    arguments = ("-G", "Unix Makefiles", *unity, *options)
    machine.run("cmake", "-S", host, "-B", build_dir, *arguments)
    machine.run("cmake", "--build", build_dir, "-j", "2")
    _expect(machine.run(build_dir / "example" / "hello"), APPLIED)
    return build_dir


def _check_installation(machine: LocalMachine, prefix: Path, browse: Browse) -> None:
    for program in PROGRAMS:
        _expect(machine.run(prefix / "bin" / program, "--version").split()[0], program)
        unit = machine.local_path(prefix / f"lib/systemd/system/{program}.service").read_text()
        manual = machine.local_path(prefix / f"share/man/man1/{program}.1").read_text()
        _expect((f"ExecStart={program}\n" in unit, r"\-\-data\-dir" in manual), (True, True))
    with _member(machine, prefix / "bin" / "raftkv") as address:
        _request(f"{address}/kv/color", "PUT", b"blue")
        _expect(_request(f"{address}/kv/color", "GET").strip(), b"blue")
    with _member(machine, prefix / "bin" / "raftetcd") as address:
        _check_put(address, address)
    _check_raftcheck(machine, prefix)
    browse(machine.local_path(prefix / "share" / "raft-step-by-step" / "book"))


def _check_put(address: str, reader: str, context: ssl.SSLContext | None = None) -> None:
    """Puts a key through one member's JSON gateway, and reads it through another's."""
    key, value = (base64.b64encode(text).decode() for text in (b"color", b"blue"))
    put = json.dumps({"key": key, "value": value}).encode()
    _request(f"{address}/v3/kv/put", "POST", put, context)
    read = _request(f"{reader}/v3/kv/range", "POST", json.dumps({"key": key}).encode(), context)
    _expect(json.loads(read)["kvs"][0]["value"], value)


def _check_secure_cluster(machine: LocalMachine, program: Path) -> None:
    """Three members with TLS. Their transport passes objects between the program's own C++ library
    and the system's, which cpp-httplib loads."""
    folder = machine.home / "certificates"
    identity = pki.Authority(machine.local_path(folder)).server("member")
    peers = {port: f"https://127.0.0.1:{port + 1}" for port in members.free_ports(3)}
    flags = ["--initial-cluster", ",".join(f"m{port}={url}" for port, url in peers.items())]
    files = {"cert": identity.cert, "key": identity.key, "trusted-ca": identity.ca}
    for kind, file in files.items():
        flags += [f"--{side}{kind}-file={folder / file.name}" for side in ("", "peer-")]
    with ExitStack() as stack:
        addresses = [
            stack.enter_context(
                _member(machine, program, port, f"--initial-advertise-peer-urls={url}", *flags)
            )
            for port, url in peers.items()
        ]
        for address, reader in itertools.permutations(addresses, 2):
            _check_put(address, reader, identity.client_context())


def _check_raftcheck(machine: LocalMachine, prefix: Path) -> None:
    """The installed program needs no checkout to write a starter and to test it."""
    raftcheck, folder = prefix / "bin" / "raftcheck", machine.home / f"starter-{prefix.name}"
    manual = machine.local_path(prefix / "share/man/man1/raftcheck.1").read_text()
    _expect(r"\-\-until" in manual, True)
    machine.install_packages("python3")
    machine.run(raftcheck, "--new", "python", folder)
    test = ("--until", "store", "--out", folder, "--", "python3", folder / "node.py")
    done = process.run(machine.command([raftcheck, *map(str, test)]), timeout=TIMEOUT)
    _expect((done.code, machine.local_path(folder / "failure.html").exists()), (1, True))


@contextmanager
def _member(machine: LocalMachine, program: Path, port: int = 0, *tls: str) -> Iterator[str]:
    """Runs a member, by default as a cluster of its own, and yields its client URL."""
    port = port or members.free_ports(1)[0]
    host = f"{'https' if tls else 'http'}://127.0.0.1"
    address, data = f"{host}:{port}", machine.home / f"{program.name}-{port}"
    flags = ["--listen-client-urls", address, "--listen-peer-urls", f"{host}:{port + 1}"]
    flags += [f"--name=m{port}", f"--advertise-client-urls={address}", *tls] if tls else []
    command = machine.command([program, "--data-dir", data, *flags])
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as member:
        try:
            yield address
        except Refusal as refusal:
            member.kill()
            raise Refusal(f"{refusal}\n{member.communicate()[1].decode()[-2000:]}") from None
        finally:
            member.kill()


def _request(
    address: str, method: str, body: bytes | None = None, context: ssl.SSLContext | None = None
) -> bytes:
    """Sends a request, and retries while the members start and elect a leader."""
    direct = urllib.request.ProxyHandler({})
    opener = urllib.request.build_opener(direct, urllib.request.HTTPSHandler(context=context))
    until = time.monotonic() + TIMEOUT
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
