"""Copies the player into a site: scripts, traces, and the products that have been built.

The HTML of a page never depends on what has been compiled. A page reads
_static/play/manifest.json at run time instead (see tools/site/play/js/products.js):

    {"on_demand": false, "products": {"node": 252000, "exercise/log/three-cursors": 70000}}

`products` maps each product in the site to its download size in bytes; `book.wasm.products` lists
the names. `on_demand` tells the page that the server builds a product on POST /__book/make/NAME.

Every address of a script, in a page or in another script, ends in `?v=` and a digest of all
scripts. A browser's cache therefore cannot mix the modules of two publications.
"""

import base64
import json
import os
import posixpath
import re
import shutil
from pathlib import Path
from typing import Any

from book.common.paths import RECORDINGS, ROOT
from book.exercises import model, page
from weave.digests import digest, digest_of_files
from weave.locks import exclusive

FOLDER = Path("_static", "play")
MANIFEST = "manifest.json"
SERVICE_WORKER = "sw.js"
LIBRARIES = ("drawing", "judge")  # folders of tools/ that the scripts import
LIBRARY_IMPORT = re.compile(rf'"((?:\.\./)*)(?:\.\./){{3}}({"|".join(LIBRARIES)})/')
# The prompt's scripts lie in a folder below the player's, one level nearer to what they import.
PROMPT_IMPORT = re.compile(r'"((?:\.\./)+)\.\./(?:play/js/|\.\./(?=(?:drawing|judge)/))')
SCRIPT_ADDRESS = re.compile(r'"([\w./-]+\.js)"')
# These sources import npm packages, so only their bundles can run in a browser.
BUNDLED = ("exercises/editor.js", "exercises/zip.js", "compiler/worker.js", "compiler/runner.js")
RUNNER = "compiler/runner.js"
COMPILER_FACTS = "compiler/compiler.json"
COMPILER_PARTS = {"llvm": "llvm.wasm", "sysroot": "sysroot.tar.gz", "gtest": "gtest.tar.gz"}
# A product is in a site when all of its files are.
PRODUCTS = {
    "node": ("core.wasm",),
    "broken": ("broken.wasm", "bugs.json"),
    "scripts": ("compiler/editor.js", "zip.js"),
    "threads": ("compiler/threads.tar.gz", RUNNER),
    "evening": ("compiler/evening.tar.gz",),
    "prompt": ("raftetcd.wasm.gz", "raftetcd.licenses.txt"),
    "compiler": (
        COMPILER_FACTS,
        "compiler/worker.js",
        RUNNER,
        *(f"compiler/{name}" for name in COMPILER_PARTS.values()),
    ),
}
# The files that a page opened through file:// can fetch. The compiler is too large to store twice.
FETCHED = re.compile(
    r"[^/]+\.wasm(\.gz)?|(?!compiler/).*\.json|scenes/.*|compiler/threads\.tar\.gz"
)

# The contents of a file, or the path of a built file, which is hard-linked if possible.
Source = bytes | Path


def install(site: Path, root: Path = ROOT, exercises: bool = True) -> None:
    """Brings site/_static/play and site/sw.js up to date. The site may be served meanwhile: every
    file is replaced atomically, and the manifest is written after the files that it lists.

    Handouts pass `exercises=False`, because the packs contain compiled solutions, and the list of
    planted bugs quotes the correct code.
    """
    target = site / FOLDER
    with exclusive(root / "build" / "play" / "place.lock"):
        known = model.load_all(root / "exercises") if exercises else []
        query = version_query(root)
        sources = {n: _versioned(n, text, query) for n, text in _sources(root, known).items()}
        files: dict[str, Source] = {**sources, **_built(root, known)}
        if not exercises:
            private = ("exercises/", "listings/", "compiler/", "zip.js", *PRODUCTS["broken"])
            files = {
                name: content for name, content in files.items() if not name.startswith(private)
            }
        for name in sorted(files, key=lambda name: name == COMPILER_FACTS):
            _write(target / name, files[name])
        listed = _manifest(target, set(files), on_demand=False)
        files[MANIFEST] = json.dumps(listed, indent=1).encode()
        on_disk = _file_protocol_scripts(root, files, known)
        for name, source in {**on_disk, MANIFEST: files[MANIFEST]}.items():
            _write(target / name, source)
        _write(site / SERVICE_WORKER, (root / "tools/site/play" / SERVICE_WORKER).read_bytes())
        for name in _listing(target) - files.keys() - on_disk.keys():
            (target / name).unlink()


def version_query(root: Path = ROOT) -> str:
    """The end of each script's address."""
    scripts = (text for name, text in sorted(_sources(root, []).items()) if name.endswith(".js"))
    bundled = [root / "package-lock.json", *(root / "tools/site/play/js" / n for n in BUNDLED)]
    return f"?v={digest(*scripts, digest_of_files(bundled, root))[:8]}"


def _versioned(name: str, text: bytes, query: str) -> bytes:
    """Adds `query` to each quoted address of a script below FOLDER. The service worker is above."""

    def address(found: re.Match[str]) -> str:
        target = posixpath.normpath(posixpath.join(posixpath.dirname(name), found[1]))
        return found[0] if target.startswith("../") else f'"{found[1]}{query}"'

    return SCRIPT_ADDRESS.sub(address, text.decode()).encode() if name.endswith(".js") else text


def manifest(site: Path, on_demand: bool) -> dict[str, Any]:
    """The manifest of the products that are in the site now."""
    return _manifest(site / FOLDER, _listing(site / FOLDER), on_demand)


def _manifest(target: Path, existing: set[str], on_demand: bool) -> dict[str, Any]:
    wanted = dict(PRODUCTS)
    for name in sorted(existing):
        if pack := re.fullmatch(r"compiler/exercises/([^.]+)\.(.+)\.tar\.gz", name):
            wanted[f"exercise/{pack[1]}/{pack[2]}"] = (name, RUNNER)
        elif pack := re.fullmatch(r"compiler/(listings/[^.]+)\.tar\.gz", name):
            wanted[pack[1]] = (name, RUNNER)
    sizes = {}
    for product, names in wanted.items():
        if existing.issuperset(names):
            try:
                sizes[product] = _size(target, names[0])
            except FileNotFoundError:  # `install` has just removed the product
                continue
    return {"on_demand": on_demand, "products": sizes}


def _size(target: Path, name: str) -> int:
    if name != COMPILER_FACTS:
        return (target / name).stat().st_size
    facts = json.loads((target / name).read_bytes())
    return sum(int(facts[part]["pressed"]) for part in COMPILER_PARTS)


def _listing(folder: Path) -> set[str]:
    """The relative paths of all files below a folder."""
    return {
        Path(parent, name).relative_to(folder).as_posix()
        for parent, _folders, names in os.walk(folder)
        for name in names
    }


def _sources(root: Path, exercises: list[model.Exercise]) -> dict[str, bytes]:
    """The files that come from the repository, by their path below _static/play."""
    source_dir = root / "tools" / "site" / "play"
    paths = {name: source_dir / "js" / name for name in _listing(source_dir / "js") - set(BUNDLED)}
    paths["play.css"] = source_dir / "play.css"
    for library in LIBRARIES:
        for path in (root / "tools" / library).glob("*"):
            if path.suffix in (".js", ".css"):
                paths[f"{library}/{path.name}"] = path
    for pattern in ("traces/*.json", "scenarios/*.txt"):
        paths |= {f"scenes/{path.name}": path for path in (root / "diagrams").glob(pattern)}
    paths |= {f"figures/{path.name}": path for path in (root / RECORDINGS).glob("*.json")}
    files = {name: _relocated(path) for name, path in paths.items()}
    prompt_dir = root / "tools" / "site" / "prompt" / "js"
    for name in _listing(prompt_dir):
        text = (prompt_dir / name).read_text(encoding="utf-8")
        files[f"prompt/{name}"] = PROMPT_IMPORT.sub(r'"\1', text).encode()
    files["exercises/ids.json"] = json.dumps([exercise.id for exercise in exercises]).encode()
    return files


def _relocated(path: Path) -> bytes:
    """A file's contents. In a script, imports of LIBRARIES and of the prompt point to their
    copies in the site."""
    if path.suffix != ".js":
        return path.read_bytes()
    text = path.read_text(encoding="utf-8").replace('"../../../prompt/js/', '"../prompt/')
    return LIBRARY_IMPORT.sub(lambda found: f'"{found[1] or "./"}{found[2]}/', text).encode()


def _built(root: Path, exercises: list[model.Exercise]) -> dict[str, Path]:
    """The products in build/play, without temporary files and packs of deleted exercises."""
    built = root / "build" / "play"
    packs = {page.pack_of(exercise) for exercise in exercises}
    names = ["core.wasm", "broken.wasm", "bugs.json", "zip.js", "zip.js.licenses.txt"]
    names += PRODUCTS["prompt"]
    names += [
        f"compiler/{name}"
        for name in _listing(built / "compiler")
        if name in packs or not re.search(r"^exercises/|^sizes\.json$|\.draft$", name)
    ]
    return {name: built / name for name in names if (built / name).exists()}


def _file_protocol_scripts(
    root: Path, files: dict[str, Source], exercises: list[model.Exercise]
) -> dict[str, Source]:
    """A page opened through file:// can load only classic scripts. It gets the player as one such
    script, and each file that it would fetch wrapped in another. See tools/site/play/disk."""
    bundles = root / "build" / "play" / "disk"
    if not (bundles / "pages.js").exists():
        return {}
    graders = {f"compiler/{page.pack_of(each)}" for each in exercises if page.performs(each)}
    wrapped = {name: files[name] for name in files if FETCHED.fullmatch(name) or name in graders}
    found: dict[str, Source] = {}
    for name in _listing(bundles):
        if "/" in name and name.endswith(".js"):  # a worker's script, which the page fetches
            wrapped[name] = bundles / name
        else:
            found[f"disk/{name}"] = bundles / name
    for name, source in wrapped.items():
        data = base64.b64encode(source.read_bytes() if isinstance(source, Path) else source)
        found[f"disk/{name}.js"] = b'document.currentScript.holds = "' + data + b'";\n'
    return found


def _write(path: Path, source: Source) -> None:
    """Replaces a file atomically, unless it is up to date."""
    if path.exists() and _is_current(path, source):
        return
    path.parent.mkdir(parents=True, exist_ok=True)
    temporary = path.with_name(f"{path.name}.draft")
    temporary.unlink(missing_ok=True)
    if isinstance(source, bytes):
        temporary.write_bytes(source)
    else:
        try:
            os.link(source, temporary)
        except OSError:  # another file system, or one without hard links
            shutil.copy2(source, temporary)
    temporary.replace(path)


def _is_current(path: Path, source: Source) -> bool:
    if isinstance(source, bytes):
        return path.read_bytes() == source
    target_stat, source_stat = path.stat(), source.stat()
    return (target_stat.st_size, target_stat.st_mtime_ns) == (
        source_stat.st_size,
        source_stat.st_mtime_ns,
    )
