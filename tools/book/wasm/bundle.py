"""The pages' scripts that hold npm packages, and those for the disk: bundle.mjs makes each one file
when it changed."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from book.common import process
from book.common.paths import BUILD, PAGE_COMPILER, PAGE_ZIP, ROOT
from book.common.refusal import Refusal
from weave.digests import digest
from weave.locks import exclusive

PROGRAM = Path(__file__).with_suffix(".mjs")
SCRIPTS = ROOT / "tools" / "site" / "play" / "js" / "exercises"
LANGUAGE = ROOT / "tools" / "drawing" / "language.js"  # all of them have it
DISK = BUILD / "play" / "disk"
EDITOR, ZIP = SCRIPTS / "editor.js", SCRIPTS / "zip.js"
BUNDLES = {EDITOR: PAGE_COMPILER / EDITOR.name, ZIP: PAGE_ZIP}


def absent() -> str:
    """What is missing to bundle, in a few words; or nothing."""
    missing = [] if shutil.which("node") else ["node"]
    missing += [] if (ROOT / "node_modules" / "esbuild-wasm").exists() else ["esbuild-wasm"]
    return (
        f"{', '.join(missing)} {'is' if len(missing) == 1 else 'are'} not installed"
        if missing
        else ""
    )


def bundle(entry: Path, out: Path, others: Sequence[Path] = ()) -> None:
    """Nothing is done if the bundle is there and neither its folder, the `others` that it imports,
    nor the packages changed."""
    _bundle(entry, out, [LANGUAGE, *entry.parent.glob("*.js"), *others])


def player_scripts() -> list[Path]:
    """All scripts of the player and of its libraries."""
    folders = ("site/play", "site/prompt", "judge", "drawing")
    return [path for folder in folders for path in (ROOT / "tools" / folder).rglob("*.js")]


def _bundle(what: Path | str, out: Path, sources: list[Path]) -> None:
    inputs = [ROOT / "package-lock.json", PROGRAM, *sorted(sources)]
    known = digest(*(path.read_bytes() for path in inputs))
    stamp = BUILD / "setup" / f"{out.name}.bundled"
    stamp.parent.mkdir(parents=True, exist_ok=True)
    with exclusive(stamp.with_suffix(".lock")):  # a handout may be made while the site is
        if out.exists() and stamp.exists() and stamp.read_text() == known:
            return
        # A served site has hard links to the bundles, so they must be replaced atomically.
        with tempfile.TemporaryDirectory(prefix="bundle-", dir=stamp.parent) as scratch:
            command = ["node", str(PROGRAM), str(what), str(Path(scratch, out.name))]
            done = process.run(command, cwd=ROOT, timeout=600)
            if not done.ok:
                raise Refusal(f"{out.name} could not be bundled: {done.tail(5)}", "fix the script")
            made = [path for path in Path(scratch).rglob("*") if path.is_file()]
            for path in sorted(made, key=lambda path: path.name in (out.name, "pages.js")):
                target = out.parent / path.relative_to(scratch)
                target.parent.mkdir(parents=True, exist_ok=True)
                path.replace(target)
        stamp.write_text(known)


def place_for_the_disk() -> None:
    """What plays in pages that are opened without a server; none there, if it can't be made."""
    if absent():
        shutil.rmtree(DISK, ignore_errors=True)
        return
    _bundle("--disk", DISK, player_scripts())


def place() -> None:
    """The editor of exercises in C++, what saves a reader's work, and what plays from the disk,
    where the site finds them; none there, if they can't be made."""
    place_for_the_disk()
    if absent():
        for out in BUNDLES.values():
            out.unlink(missing_ok=True)
    else:
        place_scripts()


def place_scripts() -> None:
    """Bundles the code editor and the zip library, in parallel."""
    with ThreadPoolExecutor(len(BUNDLES)) as pool:
        list(pool.map(bundle, BUNDLES.keys(), BUNDLES.values()))
