"""Pictures of cells and lanes: translates diagrams/NAME.toml, and has tools/drawing draw it."""

from __future__ import annotations

import tomllib
from pathlib import Path
from typing import Any

from book.scenes import drawing
from weave.pages import words

TEXTS = {"axis", "cells", "label", "text", "title"}  # the keys whose strings the reader sees


def request(path: Path, alt: str) -> dict[str, Any]:
    """Returns the request for tools/drawing, in the language that is being built."""

    def translated(value: Any, key: str) -> Any:
        if isinstance(value, dict):
            return {name: translated(item, name) for name, item in value.items()}
        if isinstance(value, list):
            return [translated(item, key) for item in value]
        if isinstance(value, str) and key in TEXTS:
            return words.text(value, f"in the picture {path.stem}")
        return value

    try:
        picture = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except ValueError as error:
        raise drawing.PictureError(f"{path.name}: {error} — save it as TOML, in UTF-8") from None
    return {"what": "rows", "picture": translated(picture, ""), "description": alt}


def svg(path: Path, alt: str) -> str:
    """Returns the wide and the narrow layout. The style sheet shows one of them."""
    drawn = drawing.draw_one(request(path, alt))
    if "complaint" in drawn:
        raise drawing.PictureError(
            f"{path.name}: {drawn['complaint']} — see docs/contributing/pictures.rst"
        )
    return f"{drawn['wide']}{drawn['narrow']}"
