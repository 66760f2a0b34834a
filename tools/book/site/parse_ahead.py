"""Fills the cache of parsed chapters, which Sphinx would otherwise fill while it reads them.

This needs only docutils, so the first `./book read` runs it while it waits for the other packages.
"""

import gc
from contextlib import suppress

from book.common.paths import ROOT
from weave.errors import WeaveError
from weave.pages import rst

if __name__ == "__main__":
    gc.set_threshold(200_000, 50, 1000)  # for the same reason as in conf.py
    for page in sorted(ROOT.glob("chapters/*.rst")):
        with suppress(WeaveError):  # Sphinx reports the error
            rst.read(page, ROOT)
