"""Resolves the names in etcd's source with the Go program in the folder `names`.

Tested by tools/book/tests/etcd_source/test_names.py.
"""

import json
import re
import tempfile
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from book.common import process
from book.common.paths import BUILD, CACHE
from book.etcd_source.checkouts import Unavailable
from book.lab.conformance import peers
from weave.digests import digest
from weave.etcd import names
from weave.etcd.names import Declaration, Names, Use
from weave.files import write_if_changed

PROGRAM = Path(__file__).with_name("names")
FOR_TESTS = re.compile(r"(^|/)(mock|testutil|\w*testing)/")
# The first build that contains a file resolves it. Only the second has Raft's state_trace.go.
BUILD_TAGS = {"": tuple(names.COVERED), "with_tla": ("raft",)}
ENV = peers.ENV | {"GOOS": "linux", "GOARCH": "amd64", "CGO_ENABLED": "0"}
type Json = dict[str, Any]


def cached(repositories: Mapping[str, Path]) -> Names:
    """Calls `resolve` once for all clones. A checkout's directory is named after its commit."""
    code = [*sorted(PROGRAM.iterdir()), Path(__file__), Path(names.__file__)]
    key = digest(*map(Path.read_bytes, code), *(folder.name for folder in repositories.values()))
    file = CACHE / "etcd-source" / f"names-{key[:24]}.txt"
    if not file.exists():
        write_if_changed(file, "\n".join(names.rows(resolve(repositories))))
    return names.parse(file.read_text(encoding="utf-8").splitlines())


def resolve(repositories: Mapping[str, Path]) -> Names:
    """Raises Unavailable without Go, or if Go cannot download the modules that etcd imports."""
    files = dict(sorted(_files(repositories).items()))
    declared: dict[tuple[object, ...], Declaration] = {}
    for path, file in files.items():
        for one in file["declarations"] or ():
            start = one["at"]["line"], _column(file, one["at"])
            ends = one["last"], one["signatureLast"]
            declared[_key(one["at"])] = Declaration(
                one["kind"], one["name"], path, file["package"], *start, *ends
            )
    for one in (one for file in files.values() for one in file["declarations"] or ()):
        declaration, methods = declared[_key(one["at"])], map(_key, one["implementations"] or ())
        declaration.stands_for = declared.get(_key(one["standsFor"] or {}))
        declaration.implementations = [declared[key] for key in methods if key in declared]
    uses = [
        Use(path, one["at"]["line"], _column(file, one["at"]), written, one["assigned"])
        for path, file in files.items()
        if not file["generated"]
        for one in file["uses"] or ()
        if (written := declared.get(_key(one["of"])))
    ]
    generated = {path for path, file in files.items() if file["generated"]}
    return Names(_without_generated_helpers(list(declared.values()), uses, generated), uses)


def _without_generated_helpers(
    declarations: list[Declaration], uses: list[Use], generated: set[str]
) -> list[Declaration]:
    """Keeps, of the generated code, what other code uses and what a .proto file declares."""
    kept = {use.written for use in uses} | {one.stands_for for one in declarations}
    for one in declarations:
        is_public = all(part[0].isupper() for part in one.name.split("."))
        if one.path not in generated or (is_public and one.kind in ("type", "field", "constant")):
            kept.add(one)
    # A call through an interface lists a generated implementation even if no code names it.
    kept |= {method for one in kept if one for method in one.implementations}
    return [one for one in declarations if one in kept]


def _key(place: Json) -> tuple[object, ...]:
    return tuple(place.values())


def _column(file: Json, place: Json) -> int:
    """Converts Go's column, which counts bytes from 1."""
    return len(file["lines"][place["line"] - 1][: place["column"] - 1].decode())


def _files(repositories: Mapping[str, Path]) -> dict[str, Json]:
    """Returns the program's description of each file, by the file's path in its repository."""
    try:
        program = peers.built(PROGRAM, BUILD / "etcd-source" / "names", "golang.org/x/tools")
    except peers.Absent as reason:
        raise Unavailable(str(reason)) from None
    roots = {key: folder.resolve() for key, folder in repositories.items()}
    files: dict[str, Json] = {}
    with tempfile.TemporaryDirectory() as workspace:
        _run(["go", "work", "init", *sorted(set(_modules(roots)))], workspace)
        for tags, keys in BUILD_TAGS.items():
            patterns = [f"{roots[key] / part}/..." for key in keys for part in names.COVERED[key]]
            _run([program, "names.json", tags, *patterns], workspace)
            for file in json.loads(Path(workspace, "names.json").read_bytes()):
                path = Path(file["path"])
                root = next(filter(path.is_relative_to, roots.values()))
                if not FOR_TESTS.search(name := path.relative_to(root).as_posix()):
                    files.setdefault(name, file | {"lines": path.read_bytes().split(b"\n")})
    return files


def _modules(roots: Mapping[str, Path]) -> Iterator[Path]:
    for key, parts in names.COVERED.items():
        for folder in (roots[key] / part for part in parts):
            yield folder if (folder / "go.mod").exists() else roots[key]


def _run(command: list[str | Path], workspace: str) -> None:
    env = ENV | {"GOWORK": f"{workspace}/go.work"}
    done = process.run(command, cwd=Path(workspace), env=env, timeout=900)
    if not done.ok and peers.OFFLINE.search(done.output):
        raise Unavailable("the Go modules that etcd imports could not be downloaded")
    if not done.ok:
        raise RuntimeError(f"cannot resolve the names in etcd's source:\n{done.tail(12)}")
