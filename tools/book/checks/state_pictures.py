"""Checks that diagrams/rendered/ holds exactly the drawings that the pages of all editions need.

The check compares digests and runs Graphviz only with `--rewrite`. Even then it leaves valid files
alone, so that another Graphviz version or other fonts cause no changes.
"""

from collections.abc import Iterator
from pathlib import Path

from book.checks.outcome import Context, Outcome
from book.common.paths import ROOT
from book.translation import editions
from book.translation.voice import CatalogueTranslator
from weave.files import write_if_changed
from weave.pages import graphviz, rst, words

DIRECTIVES = ("picture", "state-picture")


class _InvalidFileError(Exception):
    """A golden file cannot be used. The message names the file and the remedy."""


def check(context: Context) -> Outcome:
    return examine(ROOT, context.rewrite)


def examine(root: Path, rewrite: bool) -> Outcome:
    """Checks the golden files of the book at `root`, or repairs them if `rewrite` is set."""
    goldens = _Goldens(root, rewrite)
    for path, language, source in _variants(root):
        goldens.require(path, language, source)
    goldens.reject_orphans()
    return Outcome(len(goldens.valid), len(goldens.errors), "\n".join(goldens.errors))


def _variants(root: Path) -> Iterator[tuple[Path, str, str]]:
    """The file, language and text of each source: first in English, then as editions show it."""
    sources = {path.stem: path for path in sorted((root / "diagrams").glob("*.dot"))}

    def variant(
        name: str, language: str, translator: CatalogueTranslator | None
    ) -> tuple[Path, str, str]:
        with words.use_translator(translator):
            text = graphviz.translated(sources[name].read_text(encoding="utf-8"), name)
        return sources[name], language, text

    for name in sources:
        yield variant(name, "en", None)
    for edition in editions.every(root):
        translator = CatalogueTranslator(edition)
        seen: set[str] = set()
        for page in edition.pages:
            for directive in rst.read(root / f"{page}.rst", root).directives:
                name = directive.argument
                if directive.name in DIRECTIVES and name in sources:
                    translator.select_catalogue(page)
                    # Each page has its own catalogue, so translations can differ by page.
                    suffix = f"-{page.replace('/', '-')}" if name in seen else ""
                    seen.add(name)
                    yield variant(name, edition.language + suffix, translator)


class _Goldens:
    """The state of one pass over the golden files."""

    def __init__(self, root: Path, rewrite: bool) -> None:
        self._root = root
        self._folder = root / "diagrams" / graphviz.FOLDER
        self._rewrite = rewrite
        self._needed: set[Path] = set()
        self.valid: dict[tuple[Path, str], str] = {}  # drawings, by source file and variant text
        self.errors: list[str] = []

    def require(self, path: Path, language: str, source: str) -> None:
        """Checks or rewrites the layouts of one picture in one language."""

        def file_of(layout: str) -> Path:
            return self._folder / f"{path.stem}.{language}.{layout}.svg"

        def drawing_of(text: str, layout: str) -> str:
            if (path, text) not in self.valid:  # identical inputs share one file
                self._needed.add(file_of(layout))
                self.valid[path, text] = self._drawing(file_of(layout), text, path)
            return self.valid[path, text]

        try:
            graphviz.layouts(source, drawing_of)
        except (_InvalidFileError, graphviz.DotError) as error:
            self.errors.append(str(error))
            # Without the wide drawing it is unknown whether the narrow one is needed, so keep it.
            self._needed.add(file_of("narrow"))

    def reject_orphans(self) -> None:
        for file in sorted(set(self._folder.glob("*.svg")) - self._needed):
            if self._rewrite:
                file.unlink()
            else:
                self.errors.append(self._message(file, "is not used by any picture"))

    def _drawing(self, file: Path, source: str, path: Path) -> str:
        if not file.exists():
            problem = "is missing"
        elif (golden := graphviz.read_golden(file)) is None:
            problem = "was edited by hand"
        elif golden[0] != graphviz.input_digest(source):
            problem = f"is outdated: {path.name}, its translation or the drawing options changed"
        else:
            return golden[1]
        if not self._rewrite:
            raise _InvalidFileError(self._message(file, problem))
        drawing = graphviz.draw(source, path)
        write_if_changed(file, graphviz.golden_text(source, drawing))
        return drawing

    def _message(self, file: Path, problem: str) -> str:
        return f"{file.relative_to(self._root)}: the file {problem} — run {graphviz.REWRITE}"
