"""What goes with the pages so that they play without a server."""

import base64
import sys
from pathlib import Path
from types import SimpleNamespace

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[1])]

from bookext import disk  # noqa: E402

SITE = ("core.wasm", "scenes/one.txt", "start.js", "compiler/llvm.wasm")


def placed(root, bundles):
    names = [f"out/_static/play/{name}" for name in SITE]
    for name in [*names, *(f"build/play/disk/{name}" for name in bundles)]:
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_bytes(b"\0\xff" + Path(name).name.encode())
    (root / "exercises").mkdir()
    disk.place(SimpleNamespace(srcdir=root, outdir=root / "out"), None)
    there = root / "out/_static/play/disk"
    return {str(path.relative_to(there)): path.read_bytes() for path in there.rglob("*.js")}


def test_each_file_that_is_fetched_is_in_a_script_but_the_compiler_is_not(tmp_path):
    found = placed(tmp_path, ["pages.js", "exercises/worker.js"])
    assert set(found) == {"pages.js", "core.wasm.js", "scenes/one.txt.js", "exercises/worker.js.js"}
    assert base64.b64decode(found["core.wasm.js"].split(b'"')[1]) == b"\0\xffcore.wasm"


def test_without_the_bundle_there_is_nothing(tmp_path):
    assert placed(tmp_path, []) == {}
