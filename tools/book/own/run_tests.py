"""Builds the reader's tree, and runs the tests of its stage."""

from collections.abc import Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, shown
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import judge
from book.exercises.build_tree import sync_files
from book.own import driver, layout, probes, relocation, stubbing
from book.own.folder import Folder
from weave.cpp import testcases
from weave.digests import digest
from weave.files import write_if_changed
from weave.lint.rooms import ROOMS, room_of
from weave.locks import exclusive

BUILD_DIR = BUILD / "own"
TEST = "_test.cpp"
MAX_HUNG = 3  # tests per module; one endless loop could otherwise make every test time out
# Suites that test a module from another module's folder, as patterns for "folder/Suite".
TESTED_ELSEWHERE = {"csp": "explore/*", "node": "explore/*", "raft": "rafttest/Interaction"}


def suites(own: Folder, everything: bool = False, only: str = "") -> dict[str, list[str]]:
    """Returns the test suites of each module, in dependency order. By default these are the suites
    in test files that the stage or the reader added or changed. `everything` selects all suites,
    and `only` selects those with a matching test."""
    before = {} if everything or only else own.checkout.tree_before(own.stage)
    # An unedited file counts as the release's version, even if an earlier book wrote it.
    current, edited = own.checkout.tree(own.stage), own.edited()
    moves = relocation.between(own.book(), current)
    wanted = only.split("-")[0].split(":") if only.split("-")[0] else ["*"]
    found: dict[str, dict[str, None]] = {}
    for path, text in own.sources().items():
        if not path.endswith(TEST) or "/oracle/" in path:
            continue
        moved = moves.path(path)
        version = text if path in edited else current.get(moved, text)
        if not layout.equal_ignoring_whitespace(before.get(moved, ""), version):
            for test in testcases.read(path, text):
                if any(fnmatchcase(test.name, each) for each in wanted):
                    found.setdefault(room_of(path), {})[test.name.split(".")[0]] = None
    if not found:
        selection = f"that matches {only}" if only else f"of {own.stage}"
        raise Refusal(
            f"{shown(own.path)} has no test {selection}",
            "./book own status lists the missing files",
        )
    return {module: list(found[module]) for module in ROOMS if module in found}


def earlier_suites(own: Folder, done: dict[str, list[str]]) -> dict[str, list[str]]:
    """Returns the suites, other than `done`, of the modules whose code the reader has changed."""
    changed = {room_of(path) for path in own.edited() if not path.endswith(TEST)}
    wanted = [f"{module}/*" for module in changed]
    wanted += [each for module, each in TESTED_ELSEWHERE.items() if module in changed]
    found: dict[str, list[str]] = {}
    for module, names in suites(own, everything=True).items():
        for name in names:
            is_wanted = any(fnmatchcase(f"{module}/{name}", each) for each in wanted)
            if is_wanted and name not in done.get(module, ()):
                found.setdefault(module, []).append(name)
    return found


def pattern(names: list[str]) -> str:
    """Returns a GoogleTest filter for these suites, including parameterized and typed tests."""
    return ":".join(f"{name}.*:*/{name}.*:{name}/*" for name in names)


class Mirror:
    """A copy of the reader's tree in build/. It gives CMake a path without special characters, lets
    ccache reuse the stages' objects, and keeps build files out of the reader's folder. The
    copy's functions have probes; see probes.py."""

    def __init__(self, folder: Folder, tree: Path | None = None) -> None:
        self.folder = folder
        # The path is as deep as a stage's tree, because ccache compares relative paths.
        self.tree = tree or BUILD_DIR / digest(str(folder.path.resolve()))[:10]
        self.build_dir = self.tree / "b"
        self.probes: list[probes.Probe] = []
        self.failed: dict[str, Path] = {}  # the program of each test that failed
        # The probes for which the book's body did not compile, and which only record calls. The
        # record begins with the digest of the sources for which it is valid.
        self._record = self.tree / "incompatible.txt"
        recorded = self._record.read_text(encoding="utf-8") if self._record.exists() else ""
        self._valid_for, *incompatible = recorded.split("\n")
        self._incompatible = set(incompatible)

    def sync(self) -> None:
        checkout = self.folder.checkout
        paths = self.folder.book() | checkout.tree(self.folder.stage)
        files = {path: self.folder.text(path) for path in paths}
        existing = {path: text for path, text in files.items() if text is not None}
        stub_header = {stubbing.STUB_HEADER: stubbing.stub_header(checkout) + probes.HEADER_TEXT}
        sources = self.folder.sources()
        found = list(probes.find(self.folder, sources))
        if (surroundings := probes.surroundings(sources, found)) != self._valid_for:
            self._valid_for, self._incompatible = surroundings, set()
        self.probes = [
            replace(one, replacement="") if one.id in self._incompatible else one for one in found
        ]
        # Only `own run` compiles the driver, but CMake would run again if the files came and went.
        supplied = stub_header | driver.files(self.folder.stage)
        sync_files(self.tree, existing | probes.inserted(sources, self.probes) | supplied)

    def configure(self, target: str = "") -> None:
        """Files that the reader edits are compiled separately, and the others as a unity build.
        With a `target`, only the headers of that target are precompiled."""
        checkout, stage = self.folder.checkout, self.folder.stage
        book, before = checkout.tree(stage), checkout.tree_before(stage)
        own_sources = sorted(
            path.removeprefix("code/")
            for path, text in self.folder.sources().items()
            if path.endswith(".cpp") and not path.endswith(TEST)
            if not layout.equal_ignoring_whitespace(text, book.get(path, ""))
            or stubbing.new_names(path, book.get(path, ""), before.get(path, ""))
        )
        done = cmake.configure(
            self.tree, self.build_dir, target=target, alone=";".join(own_sources)
        )
        if not done.ok:
            raise Refusal(
                f"CMake could not configure {shown(self.folder.path)}:\n{done.tail(12)}",
                "compare its CMakeLists.txt with the book's: ./book own diff",
            )

    def compile(self, targets: list[str], progress: cmake.Tell | None = None) -> process.Done:
        """Builds `targets`. The errors in the result are the reader's, and never a probe's."""
        while not (done := cmake.build(self.build_dir, targets, progress, keep_going=True)).ok:
            incompatible = probes.incompatible_in(done.output, self.probes)
            if not incompatible:
                return replace(done, output=probes.INSERTED.sub("", done.output))
            self._incompatible |= incompatible
            self.sync()
        write_if_changed(self._record, "\n".join([self._valid_for, *sorted(self._incompatible)]))
        return done

    def build(self, module: str, progress: cmake.Tell | None = None) -> judge.Message:
        name = f"{module}_test"
        done = self.compile([name], progress)
        errors = cmake.complaints(done.output)
        return judge.built(errors, self.build_dir / name if done.ok else None)

    def names(self) -> dict[str, str]:
        """Maps path prefixes in compiler and test output to the paths in the reader's tree."""
        base = f"{shown(self.folder.path)}/"
        return {f"{self.tree}/": base, "../code/": f"{base}code/"}


def run(
    mirror: Mirror, tests: dict[str, list[str]], only: str, progress: cmake.Tell | None
) -> Iterator[judge.Verdict]:
    """Yields the test result of each module in dependency order, until a module fails to
    compile."""
    with exclusive(mirror.tree.with_suffix(".lock")):
        mirror.sync()
        mirror.configure()
        for module, names in tests.items():
            result = judge.run_tests(
                lambda _, module=module: mirror.build(module, progress),  # type: ignore[misc]
                mirror.names(),
                only or pattern(names),
                MAX_HUNG,
            )
            mirror.failed |= dict.fromkeys(result.failed, mirror.build_dir / f"{module}_test")
            yield result
            if result.broken:
                return
