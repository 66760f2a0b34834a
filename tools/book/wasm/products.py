"""Builds the compiled files that pages load, one named product at a time, into build/play.

    node          core.wasm, the Raft core that live scenes run on
    scripts       the bundles of the code editor and of the zip library
    compiler      the in-page C++ compiler, with everything that all C++ exercises share
    broken        broken.wasm, the playground's nodes with planted bugs
    threads       threads.wasm, which replays thread scenes with another schedule
    evening       the pack of the tutorial: raftcheck's core, and the glue for the reader's file
    prompt        raftetcd.wasm, the whole server behind the etcdctl prompt
    disk          the bundles for pages that are opened through file://
    exercise/ID   the pack of one exercise, and the products that the pack needs
    listings/SLUG the pack with which a chapter's listings are edited and run, and the compiler

Every product is incremental, and several processes may build at the same time.
`book.site.player.install` copies the results into a site.
"""

from book.common.paths import PAGE_COMPILER
from book.common.refusal import Refusal
from book.cpp import cmake
from book.cpp.stage_trees import stage_tree
from book.exercises import model, page
from book.listings import offer
from book.wasm import broken, bundle, compiler, core, prompt
from book.wasm.listings import pack

NAMES = ("node", "scripts", "compiler", "broken", "threads", "evening", "prompt", "disk")
EXERCISE = "exercise/"


def known(name: str) -> bool:
    """Whether `make` accepts this name."""
    return name in NAMES or name in chapters() or _exercise(name) is not None


def chapters() -> list[str]:
    """The names of the chapters' packs."""
    return [offer.PRODUCT + slug for slug in offer.record()]


def missing_tools(name: str) -> str:
    """Says which tools a product needs that are not installed; empty if none is missing."""
    if name in ("node", "broken"):
        return core.absent()
    if name == "prompt":
        return prompt.absent()
    if name in ("scripts", "disk"):
        return bundle.absent()
    return compiler.absent() or bundle.absent()


def make(name: str, on_progress: cmake.Tell | None = None) -> None:
    """Builds one product unless it is up to date. Raises Refusal if it cannot be built."""
    exercise = _exercise(name)
    if name not in (*NAMES, *chapters()) and exercise is None:
        raise Refusal(
            f"there is no product named {name!r}",
            f"use one of {', '.join(NAMES)}, {EXERCISE}ID for an exercise that is compiled, or "
            f"{offer.PRODUCT}SLUG for a chapter whose listings run in the page",
        )
    if why := missing_tools(name):
        raise Refusal(
            f"cannot build {name}: {why}",
            "run ./book read --no-serve, which installs the missing packages",
        )
    if exercise is not None:
        compiler.place_pack(exercise, on_progress)
    elif name.startswith(offer.PRODUCT):
        slug = name.removeprefix(offer.PRODUCT)
        path = PAGE_COMPILER / offer.pack_of(slug)
        compiler.place_chapter(pack.for_page(slug), path, on_progress)
    elif name == "node":
        core.place(stage_tree(), on_progress)
    elif name == "broken":
        broken.build(on_progress)
    elif name == "prompt":
        prompt.place(on_progress)
    elif name == "scripts":
        bundle.place_scripts()
    elif name == "disk":
        bundle.place_for_the_disk()
    elif name == "compiler":
        compiler.place_shared(on_progress)
    elif name == "evening":
        compiler.place_evening(on_progress)
    else:
        compiler.place_threads(on_progress)


def make_all(on_progress: cmake.Tell | None = None) -> None:
    """Builds every product that this machine has the tools for, and removes the others."""
    core.place(stage_tree(), on_progress)
    broken.build(on_progress)
    bundle.place()
    if missing_tools("compiler"):
        compiler.remove()
    else:
        compiler.place(on_progress)
    prompt.place(on_progress)


def _exercise(name: str) -> model.Exercise | None:
    """The exercise whose pack has this product name."""
    if not name.startswith(EXERCISE):
        return None
    packed = (exercise for exercise in model.load_all() if page.packed(exercise))
    return next((exercise for exercise in packed if EXERCISE + exercise.id == name), None)
