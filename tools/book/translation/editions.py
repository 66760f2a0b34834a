"""Loads the list of translated editions and their pages from locale/LANGUAGE/edition.toml."""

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
    directory: Path
    folder: str  # the edition's subfolder in the site
    name: str  # the language's name, in that language
    pages: tuple[str, ...]

    @property
    def language(self) -> str:
        return self.directory.name

    @property
    def root(self) -> Path:
        """The root directory of the repository."""
        return self.directory.parents[1]

    @property
    def tag(self) -> str:
        """The language tag for HTML."""
        return self.language.replace("_", "-")

    def catalogue(self, name: str) -> Path:
        return self.directory / f"{name}.po"

    def catalogues(self) -> list[Path]:
        return sorted(self.directory.rglob("*.po"))


def load(directory: Path) -> Edition:
    try:
        settings = tomllib.loads((directory / FILE).read_text(encoding="utf-8"))
        return Edition(directory, settings["folder"], settings["name"], tuple(settings["pages"]))
    except (tomllib.TOMLDecodeError, KeyError, TypeError) as error:
        raise Refusal(
            f"{directory / FILE}: can't be read ({error})", "it needs a folder, a name and pages"
        ) from None


def every(root: Path = ROOT) -> list[Edition]:
    return [load(file.parent) for file in sorted((root / "locale").glob(f"*/{FILE}"))]


def named(name: str, root: Path = ROOT) -> Edition:
    """Finds an edition by its folder or its language: zh, zh_CN or zh-CN."""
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
