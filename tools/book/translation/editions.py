"""Which editions there are, and which pages each has: locale/LANGUAGE/edition.toml says it."""

from __future__ import annotations

import tomllib
from dataclasses import dataclass
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal

FILE = "edition.toml"
# The catalogues that belong to no page.
INTERFACE, SCRIPTS, SCENES, TITLES = "interface", "scripts", "scenes", "titles"


@dataclass(frozen=True)
class Edition:
    home: Path
    folder: str  # of the site
    name: str  # of the language, in that language
    pages: tuple[str, ...]

    @property
    def language(self) -> str:
        return self.home.name

    @property
    def root(self) -> Path:
        """Of its book."""
        return self.home.parents[1]

    @property
    def tag(self) -> str:
        """The language, as HTML names it."""
        return self.language.replace("_", "-")

    def catalogue(self, name: str) -> Path:
        return self.home / f"{name}.po"

    def catalogues(self) -> list[Path]:
        return sorted(self.home.rglob("*.po"))


def load(home: Path) -> Edition:
    try:
        told = tomllib.loads((home / FILE).read_text(encoding="utf-8"))
        return Edition(home, told["folder"], told["name"], tuple(told["pages"]))
    except (tomllib.TOMLDecodeError, KeyError, TypeError) as error:
        raise Refusal(
            f"{home / FILE}: can't be read ({error})", "it needs a folder, a name and pages"
        ) from None


def every(root: Path = ROOT) -> list[Edition]:
    return [load(file.parent) for file in sorted((root / "locale").glob(f"*/{FILE}"))]


def named(name: str, root: Path = ROOT) -> Edition:
    """By its folder or its language: zh, zh_CN, zh-CN."""
    known = every(root)
    for edition in known:
        if name.lower() in (edition.folder, edition.language.lower(), edition.tag.lower()):
            return edition
    names = ", ".join(["en", *(edition.folder for edition in known)])
    raise Refusal(f"there is no edition in the language {name}", f"the languages are {names}")


def of(catalogue: Path) -> Edition:
    for folder in catalogue.resolve().parents:
        if (folder / FILE).exists():
            return load(folder)
    raise Refusal(f"{catalogue} belongs to no edition", "name a .po file below locale/")
