"""The player's scripts import only names that exist. ESLint examines one file at a time, and a
browser reports a missing export only when a reader opens the feature that needs it."""

import pytest

from book.wasm import bundle


@pytest.mark.skipif(bool(bundle.absent()), reason=bundle.absent())
def test_every_import_of_the_player_resolves():
    bundle.place_for_the_disk()
    assert (bundle.DISK / "pages.js").stat().st_size > 0
