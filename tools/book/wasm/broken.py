"""Builds the playground's buggy nodes as one WebAssembly module, in which the page selects a
bug."""

from book.common.paths import ROOT
from book.cpp import cmake
from book.scenes import broken
from book.wasm import archive, core
from weave import story
from weave.digests import digest
from weave.locks import exclusive
from weave.trees import emit

BRIDGE = core.BRIDGE.with_name("broken.cpp")
MODULE = core.MODULE.with_name("broken.wasm")
PAGE = core.MODULE.with_name("bugs.json")
STAMP = MODULE.with_suffix(".stamp")
# The page selects the bug after instantiating the module, so the number is not a constant.
HEADER = "#pragma once\n// Which bug this node has; 0: none.\ninline int planted = 0;\n"


def build(on_progress: cmake.Tell | None = None) -> None:
    """Builds the module and the bug catalogue for the site. Removes them if a tool is missing."""
    if core.absent():
        MODULE.unlink(missing_ok=True)
        PAGE.unlink(missing_ok=True)
        return
    with exclusive(MODULE.with_suffix(".lock")):
        # Planting the bugs rewrites source files, so the build tool alone would always recompile.
        inputs = _inputs()
        if not (MODULE.exists() and STAMP.exists() and STAMP.read_text() == inputs):
            tree = broken.planted_tree("broken-page", HEADER)
            archive.place(
                MODULE, (core.build(tree, ["page"], on_progress, BRIDGE) / "page").read_bytes()
            )
            STAMP.write_text(inputs)
        archive.place(PAGE, broken.catalogue_json().encode())


def _inputs() -> str:
    """A digest of everything that the module is built from."""
    outline = story.load()
    files = [BRIDGE, core.BRIDGE, BRIDGE.with_name("bugs.toml"), core.HERE / "toolchain.cmake"]
    files += sorted((ROOT / "tools" / "book" / "scenes").glob("*.py"))
    tree = sorted(emit.tree(outline.last, outline).items())
    return digest(HEADER, core.FLAGS, repr(tree), *(path.read_bytes() for path in files))
