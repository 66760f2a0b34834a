"""The pictures of threads as one program for the pages, where readers say who goes on."""

from __future__ import annotations

from book.common.paths import PAGE_COMPILER
from book.wasm import archive, packs
from book.wasm.objects import Order
from weave import story
from weave.trees import emit

FOLDER, MAIN = "diagrams/scenes/", "diagrams/scene_main.cpp"
BY_TURNS = "scenes::Known"


def orders() -> tuple[list[Order], Order]:
    """Orders for its objects, and for the program that is linked from them."""
    told = story.load()
    tree = packs.explored(emit.tree(told.last, told))
    # Their own headers are found beside them, or below.
    for path, text in list(tree.items()):
        if path.startswith(FOLDER) and path.endswith(".hpp"):
            name = path.removeprefix(FOLDER)
            tree |= {f"code/{name}": text, f"code/scenes/{name}": text}
    mine = [path for path in tree if path.startswith(FOLDER) and BY_TURNS in tree[path]]
    sources = packs.library(tree, "\n".join(tree[path] for path in mine))
    sources = packs.by_library(tree, sources, apart=frozenset())
    made = {
        f"{number}.o": packs.compiled(path, tree)
        for number, path in enumerate([MAIN, *(p for p in mine if p.endswith(".cpp")), *sources])
    }
    program = Order(
        "link", bytes={name: order.out for name, order in made.items()}, objects=tuple(made)
    )
    return list(made.values()), program


def place(program: Order) -> int:
    """Puts it where the site finds it; its size."""
    files = {"threads.wasm": program.out.read_bytes(), "manifest.json": b"{}"}
    return archive.place(PAGE_COMPILER / "threads.tar.gz", archive.pressed(archive.tar(files)))
