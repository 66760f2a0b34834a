"""Builds the site in build/site, at one of three levels.

Each level adds to the one before it. The pages are built from text alone, so the first two levels
need no C++ compiler. A stamp records the level and a digest of the sources, and a build whose
result is already there does nothing. bookext/leftovers.py repairs an interrupted run of Sphinx.
"""

import enum
import json
import os
import re
import shutil
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path

from book.common import modules, process, sources
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.common.terminal import Quiet, Step, warn
from book.cpp.stage_trees import stage_tree
from book.etcd_source import checkouts
from book.scenes import pictures, scenario_files
from book.setup import python_packages
from book.site import compressed, editions, links, player, sitemap
from book.wasm import bundle, compiler, core, products
from weave import story
from weave.digests import digest, digest_of_files
from weave.etcd.links import LICENCE_ADDRESS
from weave.files import write_if_changed
from weave.locks import exclusive
from weave.trees import symbol_index

STAMP = BUILD / "setup" / "site.json"
DOCTREES = BUILD / "doctrees"
VOLUMES = SITE / "paper"  # written by `./book pdf` and `./book epub`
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
    warnings_since: float = 0.0  # the pages that were read after this time may have had warnings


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
    etcd_source: str = "",
) -> process.Done:
    """Runs Sphinx on the book, or on the pages for the students of a `course`. A `background` run
    has the lowest CPU priority. `etcd_source` overrides the variable BOOK_ETCD_SOURCE."""
    command = list(LOWEST_PRIORITY) if background else []
    command += [sys.executable, "-m", "sphinx", "-b", "html", "-d", str(doctrees), "-j", jobs]
    command += ["-W", "--keep-going"] if strict else []
    command += ["-E"] if fresh else []
    env = {"PYTHONPATH": str(root / "tools"), "PYTHONDONTWRITEBYTECODE": "1", "NO_COLOR": "1"}
    env["BOOK_COURSE"] = str(course.resolve()) if course else ""
    env[TEXT_ONLY] = "yes" if text_only or entry_only else ""
    env[ENTRY_ONLY] = "yes" if entry_only else ""
    env |= {checkouts.MODE: etcd_source} if etcd_source else {}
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
    """Brings build/site up to `level`. Raises Refusal if a page has an error, or if a site for
    publishing links to a file that it lacks."""
    with exclusive(STAMP.with_suffix(".lock")):
        is_from_nothing = stamp().extensions != extensions_digest()
        _build_level(step_kind, level, background)
        if level < Level.PUBLISHED:
            return
        missing = _missing_files(step_kind)
        if missing and not is_from_nothing:
            warn(f"the site is built again from nothing, because it lacks a file: {missing[0]}")
            _write_stamp(Stamp())
            _build_level(step_kind, level, background)
            missing = _missing_files(step_kind)
        _write_stamp(replace(stamp(), level=Level.PAGES if missing else level))
        if missing:
            details = "\n".join(missing[:20])
            raise Refusal(f"pages link to missing files:\n{details}", "correct the links above")


def _build_level(step_kind: type[Step], level: Level, background: bool) -> None:
    """Builds what `level` lacks. The caller verifies and records Level.PUBLISHED."""
    if up_to_date(level):
        return
    if not up_to_date(Level.PAGES):
        sources_digest = everything_digest()
        _show_warnings(_update_english(step_kind, level == Level.TEXT, background))
        if level >= Level.PAGES:
            editions.build_selected(SITE, DOCTREES, step_kind)
            sitemap.write(SITE)
        _write_stamp(replace(stamp(), level=min(level, Level.PAGES), sources=sources_digest))
    if level == Level.PUBLISHED:
        with step_kind("Compiling the live clusters and the exercise packs") as step:
            products.make_all(step.at)
        player.install(SITE)
        compressed.compress_large_files(SITE)


def _update_english(
    step_kind: type[Step], text_only: bool = False, background: bool = False, etcd_source: str = ""
) -> list[str]:
    """Runs Sphinx on build/site, and returns its warnings. Leaves the stamp at Level.NOTHING, so
    that an interruption, now or in a later step, makes the next build repeat the work."""
    before, extensions = stamp(), extensions_digest()
    fresh = before.extensions != extensions
    earlier = 0.0 if fresh else before.warnings_since
    since = earlier or time.time()
    _write_stamp(Stamp(extensions="" if fresh else extensions, warnings_since=since))
    if fresh:
        _empty_site()
    if not background:
        index_symbols(step_kind)
    warnings = _build_pages(
        SITE, DOCTREES, step_kind, fresh, None, text_only, background, etcd_source
    )
    # A broken reference is reported when its page is written, which leaves the doctree's time.
    for page in re.findall(rf"{re.escape(str(ROOT))}/(\S+)\.rst:", "\n".join(warnings)):
        with suppress(FileNotFoundError):
            os.utime(DOCTREES / f"{page}.doctree")
    _write_stamp(Stamp(extensions=extensions, warnings_since=since if warnings else earlier))
    return warnings


def _empty_site() -> None:
    """Deletes everything in build/site, except the printed volumes."""
    for path in SITE.glob("*"):
        if path != VOLUMES:
            shutil.rmtree(path) if path.is_dir() else path.unlink()


def _missing_files(step_kind: type[Step]) -> list[str]:
    python_packages.ensure(["lxml"], step_kind)
    with step_kind("Looking for the files that the pages link to"):
        return links.missing_files(SITE)


@contextmanager
def verified_pages() -> Iterator[list[str]]:
    """Updates the English pages of build/site, and yields their warnings while no other build can
    run. Sphinx skips unchanged pages, so those that may have had a warning are read again."""
    with exclusive(STAMP.with_suffix(".lock")):
        before = stamp()
        for doctree in DOCTREES.rglob("*.doctree") if before.warnings_since else ():
            if doctree.stat().st_mtime >= before.warnings_since:
                doctree.unlink()
        _write_stamp(replace(before, sources="", warnings_since=0.0))
        # If etcd's source appeared or disappeared, Sphinx would write every page.
        etcd_source = "optional" if (SITE / LICENCE_ADDRESS).exists() else ""
        warnings = _update_english(Quiet, etcd_source=etcd_source)
        _write_stamp(replace(stamp(), level=min(before.level, Level.PAGES)))
        yield warnings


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
            _write_stamp(Stamp())  # in case the copying is interrupted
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
        _show_warnings(_build_pages(path.resolve(), Path(doctrees), Step, course=course))


def _build_pages(
    out: Path,
    doctrees: Path,
    step_kind: type[Step],
    fresh: bool = False,
    course: Path | None = None,
    text_only: bool = False,
    background: bool = False,
    etcd_source: str = "",
) -> list[str]:
    with step_kind("Building the chapters and docs" if text_only else "Building the pages") as step:
        done = sphinx(
            out,
            doctrees,
            fresh=fresh,
            on_line=lambda text: _show_progress(text, step),
            course=course,
            text_only=text_only,
            background=background,
            etcd_source=etcd_source,
        )
        warnings = _require_success(done, "WARNING|ERROR|CRITICAL")
        step.note = f"{len(list(out.rglob('*.html')))} pages" + (
            f", {len(warnings)} warnings" if warnings else ""
        )
    return warnings


def _show_warnings(warnings: list[str]) -> None:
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
