"""What `book.site.player` copies into a site, and what the manifest says about it."""

import base64
import json
import shutil
from pathlib import Path

import pytest

from book.common.paths import EXERCISES
from book.site import player

EXERCISE = "elections/four-voters-no-leader"
PACK = "compiler/exercises/elections.four-voters-no-leader.tar.gz"
FACTS = json.dumps({part: {"pressed": 10} for part in player.COMPILER_PARTS})


def write(folder: Path, *names: str, text: str = "data") -> None:
    for name in names:
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).unlink(missing_ok=True)
        (folder / name).write_text(text)


@pytest.fixture
def root(tmp_path: Path) -> Path:
    """A repository with a few scripts, one scene and one exercise, in which nothing is built."""
    write(tmp_path / "tools/site/play", "sw.js", "play.css", "js/compiler/runner.js")
    write(tmp_path / "tools/site/play/js", "start.js", text='import "../../../drawing/a.js";')
    write(tmp_path / "tools/site/play/js", "broken/b.js", text='import("../../../../judge/c.js");')
    write(tmp_path, "tools/drawing/a.js", "diagrams/traces/one.json", "diagrams/scenarios/one.txt")
    shutil.copytree(EXERCISES / EXERCISE, tmp_path / "exercises" / EXERCISE)
    return tmp_path


def placed(root: Path, exercises: bool = True) -> dict[str, bytes]:
    player.install(root / "site", root, exercises)
    installed = root / "site" / player.FOLDER
    return {
        str(p.relative_to(installed)): p.read_bytes() for p in installed.rglob("*") if p.is_file()
    }


def products(root: Path, exercises: bool = True) -> dict[str, int]:
    written = json.loads(placed(root, exercises)["manifest.json"])
    assert written == player.manifest(root / "site", on_demand=False)
    return dict(written["products"])


def test_a_site_without_products_has_scripts_and_recordings(root: Path) -> None:
    files = placed(root)
    assert set(files) == {
        *("start.js", "broken/b.js", "play.css", "drawing/a.js", "exercises/ids.json"),
        *("scenes/one.json", "scenes/one.txt", "manifest.json"),
    }
    query = player.version_query(root)
    assert files["start.js"].decode() == f'import "./drawing/a.js{query}";'
    assert files["broken/b.js"].decode() == f'import("../judge/c.js{query}");'
    assert (root / "site" / "sw.js").exists()
    assert player.manifest(root / "site", on_demand=True) == {"on_demand": True, "products": {}}


@pytest.mark.parametrize(
    "changed", ["tools/drawing/a.js", "tools/site/play/js/compiler/runner.js", "package-lock.json"]
)
def test_any_changed_script_gives_every_script_a_new_address(root: Path, changed: str) -> None:
    before = placed(root)["broken/b.js"]
    write(root, changed, text="changed")
    assert placed(root)["broken/b.js"] != before


def test_a_worker_gets_a_version_but_the_service_worker_keeps_its_address(root: Path) -> None:
    write(root / "tools/site/play/js", "new/a.js", text='f("worker.js"); g("../../../sw.js");')
    expected = f'f("worker.js{player.version_query(root)}"); g("../../../sw.js");'
    assert placed(root)["new/a.js"].decode() == expected


def test_a_product_is_listed_only_when_all_its_files_exist(root: Path) -> None:
    built = root / "build" / "play"
    write(built, "core.wasm", "broken.wasm", PACK, "compiler/llvm.wasm", "compiler/x.1.draft")
    assert products(root) == {"node": 4}
    write(built / "compiler", "runner.js", "worker.js", "sysroot.tar.gz", "gtest.tar.gz")
    write(built, "compiler/compiler.json", text=FACTS)
    assert products(root) == {"node": 4, "compiler": 30, f"exercise/{EXERCISE}": 4}
    assert "compiler/x.1.draft" not in placed(root)


def test_changed_files_are_replaced_and_stale_files_are_removed(root: Path) -> None:
    built, installed = root / "build" / "play", root / "site" / player.FOLDER
    write(built, "core.wasm", "zip.js", "compiler/exercises/log.deleted.tar.gz")
    placed(root)
    unchanged = (installed / "start.js").stat()
    write(built, "core.wasm", text="a newer module")
    (built / "zip.js").unlink()
    files = placed(root)
    assert files["core.wasm"] == b"a newer module" and "zip.js" not in files
    assert not [name for name in files if "deleted" in name]
    assert (installed / "core.wasm").samefile(built / "core.wasm")
    assert (installed / "start.js").stat().st_mtime_ns == unchanged.st_mtime_ns


def test_fetched_files_are_wrapped_for_the_disk_except_the_compiler(root: Path) -> None:
    built = root / "build" / "play"
    write(built, "core.wasm", "compiler/llvm.wasm", PACK, "disk/pages.js", "disk/exercises/w.js")
    files = placed(root)
    assert {name.removeprefix("disk/") for name in files if name.startswith("disk/")} == {
        *("pages.js", "exercises/w.js.js", "core.wasm.js", "manifest.json.js", f"{PACK}.js"),
        *("scenes/one.json.js", "scenes/one.txt.js", "exercises/ids.json.js"),
    }
    assert base64.b64decode(files["disk/manifest.json.js"].split(b'"')[1]) == files["manifest.json"]


def test_a_handout_gets_no_compiled_solutions(root: Path) -> None:
    write(root / "build/play", "core.wasm", PACK, "compiler/threads.tar.gz", "compiler/runner.js")
    write(root / "build/play", "disk/pages.js", "broken.wasm", "bugs.json")
    write(root, "build/play/compiler/listings/log.tar.gz", "tools/site/play/js/listings/start.js")
    assert "listings/log" in products(root)
    assert "listings/start.js" not in placed(root, exercises=False)
    assert products(root, exercises=False) == {"node": 4}
    assert not [name for name in placed(root, exercises=False) if name.count(".tar.gz")]
