"""Builds all thread scenes as one WebAssembly program, in which readers choose the next thread."""

from book.common.paths import PAGE_COMPILER
from book.wasm import archive, packs
from book.wasm.objects import Order
from weave import story
from weave.trees import emit

FOLDER, MAIN = "diagrams/scenes/", "diagrams/scene_main.cpp"
BY_TURNS = "scenes::Known"


def orders() -> tuple[list[Order], Order]:
    """Returns the build orders for the object files, and the order that links them."""
    outline = story.load()
    tree = packs.explored(emit.tree(outline.last, outline))
    # Put the scenes' headers on the include path, with and without the prefix scenes/.
    for path, text in list(tree.items()):
        if path.startswith(FOLDER) and path.endswith(".hpp"):
            name = path.removeprefix(FOLDER)
            tree |= {f"code/{name}": text, f"code/scenes/{name}": text}
    scene_files = [path for path in tree if path.startswith(FOLDER) and BY_TURNS in tree[path]]
    sources = packs.library(tree, "\n".join(tree[path] for path in scene_files))
    sources = packs.by_library(tree, sources, apart=frozenset())
    objects = {
        f"{number}.o": packs.compiled(path, tree)
        for number, path in enumerate(
            [MAIN, *(p for p in scene_files if p.endswith(".cpp")), *sources]
        )
    }
    program = Order(
        "link", bytes={name: order.out for name, order in objects.items()}, objects=tuple(objects)
    )
    return list(objects.values()), program


def write_archive(program: Order) -> int:
    """Writes the program's archive for the site, and returns its size."""
    files = {"threads.wasm": program.out.read_bytes(), "manifest.json": b"{}"}
    return archive.place(PAGE_COMPILER / "threads.tar.gz", archive.pressed(archive.tar(files)))
