"""From the sources to build/site: the pictures' programs, their runs, the pages.

A content hash of everything the site is made from is kept beside it; when nothing changed, nothing
is built.
"""

from __future__ import annotations

import os
import re
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

from book.common import process, sources
from book.common.paths import BUILD, ROOT, SITE
from book.common.refusal import Refusal
from book.common.terminal import Step, warn
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.exercises import page
from book.scenes import pictures, scenario_files
from book.site import compressed, editions
from book.wasm import broken, bundle, compiler, core
from weave.digests import digest
from weave.errors import WeaveError, WeaveErrors

STAMP = BUILD / "setup" / "site"
EDITOR = "_static/play/compiler/compiler.json"


def make_scenes(tell: cmake.Tell | None = None, chapters: Sequence[str] = ()) -> int:
    """The pictures' traces, and the nodes that play on pages; how many pictures. Of `chapters`,
    only what these show."""
    tree = stage_tree()
    shown = pictures.shown_in(chapters) if chapters else None
    drawn = pictures.write_traces(tree, tell, shown)
    if shown is None or shown & set(scenario_files.names()):
        core.place(tree, tell)
    if shown is None:
        broken.place(tell)
    return drawn


def make_compiler(tell: cmake.Tell | None = None) -> str:
    """What exercises in C++ need in a page, in build/play/compiler; how much it is, or why it is
    not.
    """
    bundle.place()
    if why := compiler.absent():
        compiler.remove()
        return f"none: {why}"
    compiler.place(tell)
    return f"{len(page.every_size()['exercises'])} exercises"


def sphinx(
    out: Path,
    doctrees: Path,
    *,
    python: str = sys.executable,
    strict: bool = False,
    fresh: bool = False,
    on_line: Callable[[str], None] | None = None,
    root: Path = ROOT,
    course: Path | None = None,
) -> process.Done:
    """All pages, or those for the students of a course."""
    command = [python, "-m", "sphinx", "-b", "html", "-d", str(doctrees), "-j", "auto"]
    command += ["-W", "--keep-going"] if strict else []
    command += ["-E"] if fresh else []
    env = {"PYTHONPATH": str(root / "tools"), "PYTHONDONTWRITEBYTECODE": "1", "NO_COLOR": "1"}
    env["BOOK_COURSE"] = str(course.resolve()) if course else ""
    return process.run(
        [*command, str(root), str(out)], cwd=root, env=env, on_line=on_line, timeout=1200
    )


def everything_digest() -> str:
    """Of the sources, and of what conf.py asks the environment."""
    told = (f"{name}={value}" for name, value in os.environ.items() if name.startswith("BOOK_"))
    return digest(sources.digest(), *sorted(told))


def extensions_digest() -> str:
    """Sphinx sees which pages changed, but not that its own extensions did, nor the story. The
    player of scenes and the judge are in no page, and the pages know by themselves what draws.
    """
    return sources.digest(
        [
            str(p.relative_to(ROOT))
            for p in sources.files(("tools", "conf.py"))
            if p.suffix in (".py", ".html", ".js", ".css")
            and not {"play", "judge", "drawing"} & set(p.relative_to(ROOT).parts)
        ]
        + ["chapters/story.toml"]
    )


def _stamped() -> list[str]:
    """Digests of what the site was last made from: everything, the extensions alone."""
    return STAMP.read_text().split() if STAMP.exists() and SITE.exists() else ["", ""]


def up_to_date() -> bool:
    # Tools may have come since.
    player = core.MODULE.exists() or bool(core.absent())
    # Tests make the compiler, too, and don't touch the pages that are read meanwhile.
    lacking = compiler.absent() or bundle.absent() or core.absent()
    editor = (SITE / EDITOR).exists() or bool(lacking)
    same = _stamped()[0] == everything_digest()
    return (SITE / "index.html").exists() and same and player and editor


def was_built() -> bool:
    """Whether there is a whole site, of whatever age."""
    return any(_stamped())


def remember(everything: str, extensions: str) -> None:
    STAMP.parent.mkdir(parents=True, exist_ok=True)
    STAMP.write_text(f"{everything} {extensions}")


def build_site(step_kind: type[Step] = Step) -> None:
    """The site, if anything it is made from changed."""
    if up_to_date():
        return
    everything, extensions = everything_digest(), extensions_digest()
    _run_scenes(step_kind)
    with step_kind("Making the pages' compiler and the parts of exercises") as step:
        step.note = make_compiler(step.at)
    _build_pages(SITE, BUILD / "doctrees", step_kind, fresh=_stamped()[1] != extensions)
    editions.build_asked(SITE, BUILD / "doctrees", step_kind, fresh=_stamped()[1] != extensions)
    compressed.compress_large_files(SITE)
    remember(everything, extensions)


def build_course(course: Path, chapters: Sequence[str], place: Path) -> None:
    """The pages for the students of a course."""
    _run_scenes(Step, chapters)
    bundle.place_for_the_disk()
    with tempfile.TemporaryDirectory() as doctrees:
        _build_pages(place.resolve(), Path(doctrees), Step, course=course)


def update_catalogues() -> None:
    """Of every edition, from the English of today."""
    _run_scenes(Step)
    editions.update_all()


def _run_scenes(step_kind: type[Step], chapters: Sequence[str] = ()) -> None:
    try:
        with step_kind("Running the scenes that the pictures are drawn from") as step:
            step.note = f"{make_scenes(step.at, chapters)} scenes"
    except (WeaveError, WeaveErrors) as error:
        raise Refusal(str(error)) from None


def _build_pages(
    out: Path,
    doctrees: Path,
    step_kind: type[Step],
    fresh: bool = False,
    course: Path | None = None,
) -> None:
    with step_kind("Building the pages") as step:
        done = sphinx(
            out, doctrees, fresh=fresh, on_line=lambda text: _hear(text, step), course=course
        )
        warnings = [t for t in done.output.splitlines() if "WARNING" in t or "ERROR" in t]
        if not done.ok:
            said = "\n".join(warnings[:20]) or done.tail(20)
            raise Refusal(f"the pages were not built:\n{said}", "mend what it says")
        step.note = f"{len(list(out.rglob('*.html')))} pages" + (
            f", {len(warnings)} warnings" if warnings else ""
        )
    for text in warnings[:10]:
        warn(text)


def _hear(text: str, step: Step) -> None:
    """`reading sources... [ 42%] chapters/…` moves the first half, `writing output` the second."""
    if found := re.match(r"(reading sources|writing output)\.\.\. \[ *(\d+)%\] (.*)", text):
        half = int(found[2]) / 2 + (50 if found[1].startswith("writing") else 0)
        step.at(half, 100, found[3])
