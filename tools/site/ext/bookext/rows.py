"""Pictures of cells and lanes: translates a description, and has tools/drawing draw it."""

import tomllib
from pathlib import Path
from typing import Any

from book.scenes import drawing
from weave.errors import WeaveError
from weave.pages import stories, words

# The keys whose strings the reader sees.
TEXTS = {"axis", "cells", "label", "text", "title", "value", "was"}


def request(path: Path, alt: str, moment: str = "") -> dict[str, Any]:
    """Returns the request for tools/drawing, in the language that is being built. `path` is a
    TOML file, or the recording of a story that has a diagram named `moment`."""

    def translated(value: Any, key: str) -> Any:
        if isinstance(value, dict):
            return {name: translated(item, name) for name, item in value.items()}
        if isinstance(value, list):
            return [translated(item, key) for item in value]
        if isinstance(value, str) and key in TEXTS:
            return words.text(value, f"in the picture {moment or path.stem}")
        return value

    try:
        if moment:
            picture = stories.picture(path.parents[1], path.stem, moment)
        else:
            picture = tomllib.loads(path.read_text(encoding="utf-8-sig"))
    except WeaveError as error:
        raise drawing.PictureError(str(error)) from None
    except ValueError as error:
        raise drawing.PictureError(f"{path.name}: {error} — save it as TOML, in UTF-8") from None
    return {"what": "rows", "picture": translated(picture, ""), "description": alt}


def svg(path: Path, alt: str, moment: str = "") -> str:
    """Returns the wide and the narrow layout. The style sheet shows one of them."""
    drawn = drawing.draw_one(request(path, alt, moment))
    if "complaint" in drawn:
        raise drawing.PictureError(
            f"{path.name}: {drawn['complaint']} — see docs/contributing/pictures.rst"
        )
    return f"{drawn['wide']}{drawn['narrow']}"
