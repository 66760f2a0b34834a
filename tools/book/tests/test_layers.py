"""The test folders mirror the packages of `./book`. The lint checks the packages' imports."""

from book import LAYERS, lab
from book.common.paths import ROOT


def test_the_test_folders_mirror_the_packages():
    folders = {path.name for path in (ROOT / "tools/book/tests").iterdir() if path.is_dir()}
    assert folders - {"__pycache__"} <= set(LAYERS)
    folders = {path.name for path in (ROOT / "tools/book/tests/lab").iterdir() if path.is_dir()}
    assert folders - {"__pycache__"} <= set(lab.LAYERS)


def test_the_lint_keeps_the_laboratory_out_of_the_commands_that_start_members() -> None:
    order = list(LAYERS)
    assert all(order.index(name) < order.index("lab") for name in ("cluster", "own", "shell"))
