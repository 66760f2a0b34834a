"""Single pictures share a Node process, which is replaced after a failure."""

import pytest

from book.scenes import drawing

PICTURE = {"kind": "cells", "row": [{"cells": [1, 2]}]}
REQUEST = {"what": "rows", "picture": PICTURE, "description": "Two cells"}


def test_a_crash_is_reported_and_the_next_picture_is_drawn() -> None:
    [expected] = drawing.draw([REQUEST])
    assert drawing.draw_one(REQUEST) == expected
    with pytest.raises(drawing.PictureError, match="TypeError"):
        drawing.draw_one({"what": "unknown"})
    assert drawing.draw_one(REQUEST) == expected
