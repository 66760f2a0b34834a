"""Builds the site in build/site, at one of three levels.

Each level adds to the one before it. The pages are built from text alone, so the first two levels
need no C++ compiler. A stamp records the level and a digest of the sources, and a build whose
result is already there does nothing.
"""

import enum
import json
import os
import re
import shutil
import sys
import tempfile
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from book.common import modules, process, sources
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.common.terminal import Step, warn
from book.cpp.stage_trees import stage_tree
from book.etcd_source import checkouts
from book.scenes import pictures, scenario_files
from book.site import compressed, editions, player, sitemap
from book.wasm import bundle, compiler, core, products
from weave import story
from weave.digests import digest, digest_of_files
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.trees import symbol_index

STAMP = BUILD / "setup" / "site.json"
DOCTREES = BUILD / "doctrees"
TEXT_ONLY = "BOOK_TEXT_ONLY"  # the environment variable that bookext/text_only.py reads
ENTRY_ONLY = "BOOK_ENTRY_ONLY"  # likewise for bookext/entry_pages.py
# The pages that `./book read` serves first. serving/coming.html links to them.
ENTRY_PAGES = ("index", "docs/what-raft-is-for", "docs/evening/store", "chapters/front-door")
EXTENSIONS = ("bookext.build", "bookext.edition", "weave.sphinx_ext")
TEMPLATES = ("conf.py", "chapters/story.toml", "tools/site/templates")
# Linux may schedule each session as a group, and `nice` alone has no effect between groups.
LOWEST_PRIORITY = ("sh", "-c", '(echo 19 >/proc/self/autogroup) 2>&-; exec nice -n 19 "$@"', "sh")


class Level(enum.IntEnum):
    """How much of the site exists."""

    NOTHING = 0
    TEXT = 1  # chapters and docs
    PAGES = 2  # also the API reference, the source browser, the slides and translations
    PUBLISHED = 3  # also everything that is compiled: WebAssembly modules and exercise packs


@dataclass(frozen=True)
class Stamp:
    """What build/site was last built from."""

    level: int = Level.NOTHING
    sources: str = ""
    extensions: str = ""


def sphinx(
    out: Path,
    doctrees: Path,
    *,
    strict: bool = False,
    fresh: bool = False,
    on_line: Callable[[str], None] | None = None,
    root: Path = ROOT,
    course: Path | None = None,
    text_only: bool = False,
    entry_only: bool = False,
    background: bool = False,
    jobs: str = "auto",
) -> process.Done:
    """Runs Sphinx on the book, or on the pages for the students of a `course`. A `background` run
    has the lowest CPU priority."""
    command = list(LOWEST_PRIORITY) if background else []
    command += [sys.executable, "-m", "sphinx", "-b", "html", "-d", str(doctrees), "-j", jobs]
    command += ["-W", "--keep-going"] if strict else []
    command += ["-E"] if fresh else []
    env = {"PYTHONPATH": str(root / "tools"), "PYTHONDONTWRITEBYTECODE": "1", "NO_COLOR": "1"}
    env["BOOK_COURSE"] = str(course.resolve()) if course else ""
    env[TEXT_ONLY] = "yes" if text_only or entry_only else ""
    env[ENTRY_ONLY] = "yes" if entry_only else ""
    return process.run(
        [*command, str(root), str(out)], cwd=root, env=env, on_line=on_line, timeout=3600
    )


def is_input(path: Path | str) -> bool:
    """Returns whether a source file can affect the site. The tests of the tools cannot."""
    parts = Path(path).relative_to(ROOT).parts
    return parts[0] != "tools" or not {"tests", "pages_test", "checks"} & set(parts)


def everything_digest() -> str:
    """Returns a digest of the sources, the BOOK_* variables and the optional parts that exist."""
    settings = (f"{name}={value}" for name, value in os.environ.items() if name.startswith("BOOK_"))
    files = digest_of_files([path for path in sources.files() if is_input(path)], ROOT)
    optional = (core.absent(), compiler.absent(), bundle.absent(), *checkouts.for_site().values())
    return digest(files, *sorted(settings), *optional)


def extension_files() -> list[Path]:
    """Returns the files whose change Sphinx does not notice, although it affects every page."""
    return sorted({*modules.dependency_files(EXTENSIONS), *sources.files(TEMPLATES)})


def extensions_digest() -> str:
    return digest_of_files(extension_files(), ROOT)


def stamp() -> Stamp:
    """Returns what build/site holds now."""
    try:
        found = Stamp(**json.loads(STAMP.read_text(encoding="utf-8")))
    except OSError, ValueError, TypeError:
        return Stamp()
    return found if (SITE / "index.html").exists() else Stamp()


def up_to_date(level: Level = Level.PUBLISHED) -> bool:
    found = stamp()
    return found.level >= level and found.sources == everything_digest()


def build_site(
    step_kind: type[Step] = Step, level: Level = Level.PUBLISHED, background: bool = False
) -> None:
    """Brings build/site up to `level`. Raises Refusal if a page has an error."""
    with exclusive(STAMP.with_suffix(".lock")):
        if up_to_date(level):
            return
        before, after = stamp(), Stamp(level, everything_digest(), extensions_digest())
        fresh = before.extensions != after.extensions
        if before.level < Level.PAGES or before.sources != after.sources:
            _write_stamp(Stamp(extensions=before.extensions))  # in case the build is interrupted
            if not background:
                index_symbols(step_kind)
            _build_pages(SITE, DOCTREES, step_kind, fresh, None, level == Level.TEXT, background)
            if level >= Level.PAGES:
                editions.build_selected(SITE, DOCTREES, step_kind, fresh)
                sitemap.write(SITE)
        if level == Level.PUBLISHED:
            with step_kind("Compiling the live clusters and the exercise packs") as step:
                products.make_all(step.at)
            player.install(SITE)
            compressed.compress_large_files(SITE)
        _write_stamp(after)


@contextmanager
def entry_pages(step_kind: type[Step] = Step) -> Iterator[Path]:
    """Yields a temporary site with only the ENTRY_PAGES. It shares no doctrees with build/site, so
    its reduced pages cannot reach a later build, even after an interruption."""
    BUILD.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(dir=BUILD, prefix="entry-") as scratch:
        out = Path(scratch, "html")
        with exclusive(STAMP.with_suffix(".lock")), step_kind("Building the first pages"):
            # The missing pages cause warnings. The next build reports the real ones.
            _require_success(sphinx(out, Path(scratch, "doctrees"), entry_only=True), "ERROR")
        wanted = {out / f"{page}.html" for page in ENTRY_PAGES}
        for file in {*out.rglob("*.html"), out / "searchindex.js"} - wanted:
            file.unlink(missing_ok=True)
        yield out


def start_from(pages: Path, doctrees: Path) -> None:
    """Copies another build of the current sources, so that Sphinx need not read them again. Does
    nothing if build/site or its doctrees exist."""
    with exclusive(STAMP.with_suffix(".lock")):
        if not (SITE.exists() or DOCTREES.exists()):
            shutil.copytree(pages, SITE, ignore=shutil.ignore_patterns("*.draft"))
            shutil.copytree(doctrees, DOCTREES)
            _write_stamp(Stamp(extensions=extensions_digest()))


def mark_outdated(pages: Iterable[str]) -> None:
    """Makes the next build read these pages again. Sphinx compares times, and so misses an edit
    that is saved while it is reading the same page."""
    with exclusive(STAMP.with_suffix(".lock")):
        for page in pages:
            (DOCTREES / f"{page}.doctree").unlink(missing_ok=True)
            _write_stamp(replace(stamp(), sources=""))


def _write_stamp(new: Stamp) -> None:
    write_if_changed(STAMP, json.dumps(asdict(new)))


def index_symbols(step_kind: type[Step]) -> None:
    """Fills the symbol cache on all cores, before Sphinx asks for one stage after another."""
    with step_kind("Indexing the C++ symbols of every stage") as step:
        symbol_index.prepare(story.load(), step.at)


def build_course(course: Path, chapters: Sequence[str], path: Path) -> None:
    """Builds the pages for the students of a course."""
    if pictures.shown_in(chapters) & set(scenario_files.names()):
        with Step("Compiling the live clusters") as step:
            core.place(stage_tree(), step.at)
    bundle.place_for_the_disk()
    with tempfile.TemporaryDirectory() as doctrees:
        _build_pages(path.resolve(), Path(doctrees), Step, course=course)


def _build_pages(
    out: Path,
    doctrees: Path,
    step_kind: type[Step],
    fresh: bool = False,
    course: Path | None = None,
    text_only: bool = False,
    background: bool = False,
) -> None:
    with step_kind("Building the chapters and docs" if text_only else "Building the pages") as step:
        done = sphinx(
            out,
            doctrees,
            fresh=fresh,
            on_line=lambda text: _show_progress(text, step),
            course=course,
            text_only=text_only,
            background=background,
        )
        warnings = _require_success(done, "WARNING|ERROR")
        step.note = f"{len(list(out.rglob('*.html')))} pages" + (
            f", {len(warnings)} warnings" if warnings else ""
        )
    for text in warnings[:10]:
        warn(text)


def _require_success(done: process.Done, pattern: str) -> list[str]:
    """Returns Sphinx's messages that match `pattern`, or raises them if the build has failed."""
    messages = [line for line in done.output.splitlines() if re.search(pattern, line)]
    if done.timed_out:
        raise Refusal("Sphinx did not finish in time", "retry when the machine is less busy")
    if not done.ok:
        details = "\n".join(messages[:20]) or done.tail(20)
        raise Refusal(f"the pages were not built:\n{details}", "fix the errors above")
    return messages


def _show_progress(text: str, step: Step) -> None:
    """Maps Sphinx's progress lines to a step: reading is the first half, and writing the second."""
    if found := re.match(r"(reading sources|writing output)\.\.\. \[ *(\d+)%\] (.*)", text):
        half = int(found[2]) / 2 + (50 if found[1].startswith("writing") else 0)
        step.at(half, 100, found[3])
