"""The reference pages: one page a header of the last stage, written by Doxygen, carried by Breathe.

Before Sphinx reads anything, the clean tree of the last stage is written to build/stages/, Doxygen
reads its headers into build/doxygen/, and docs/reference/api/ gets one small page for each header.
All three are left alone when nothing changed.

Each header is a separate Breathe project, because Breathe walks through a whole project for every
symbol that it looks up.
"""

import re
import shutil
import subprocess
import xml.etree.ElementTree as ET
from collections.abc import Container, Iterable, Iterator
from functools import lru_cache
from html import escape
from pathlib import Path

from docutils import nodes
from sphinx.application import Sphinx
from sphinx.builders.html import StandaloneHTMLBuilder
from sphinx.errors import ExtensionError
from sphinx.util import logging
from sphinx.util.docutils import SphinxDirective

from bookext import api_links, entry_pages, text_only
from bookext.nodes import make, raw, words
from bookext.pictures import MODULES
from weave import moved
from weave.cpp.lexer import without_annotations
from weave.digests import digest
from weave.files import GENERATED, ascii_temp_dir, write_if_changed

logger = logging.getLogger(__name__)
FORMAT = "8"
INTROS = "docs/reference/api-intros"

REDIRECT = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="robots" content="noindex">
<meta http-equiv="refresh" content="0; url={uri}">
<title>This header has moved</title>
<p>This header has moved to <a href="{uri}">a new page</a>.</p>
</html>
"""

DOXYFILE = """
INPUT = {source}
OUTPUT_DIRECTORY = {out}
STRIP_FROM_PATH = {source}
STRIP_FROM_INC_PATH = {source}
RECURSIVE = YES
FILE_PATTERNS = *.hpp
EXTRACT_ALL = YES
EXTRACT_PRIVATE = NO
EXTRACT_STATIC = YES
HIDE_FRIEND_COMPOUNDS = YES
EXCLUDE_SYMBOLS = *detail*
AUTOLINK_SUPPORT = NO
MACRO_EXPANSION = NO
GENERATE_HTML = NO
GENERATE_LATEX = NO
GENERATE_XML = YES
XML_PROGRAMLISTING = NO
HAVE_DOT = NO
MAX_DOT_GRAPH_DEPTH = 1
QUIET = YES
WARN_IF_UNDOCUMENTED = NO
WARN_NO_PARAMDOC = NO
WARN_IF_INCOMPLETE_DOC = NO
"""


def generate(app):
    """Brings build/stages, build/doxygen and docs/reference/api up to date."""
    from weave.errors import WeaveError
    from weave.story import PROOFS, load
    from weave.trees import emit

    if entry_pages.active():
        return
    root = Path(app.srcdir)
    try:
        story = load(root)
        stage = story.last
        tree = emit.tree(stage, story)
        emit.emit(stage, root / "build" / "stages" / stage.name, root)
    except WeaveError as error:
        raise ExtensionError(str(error)) from None
    headers = {
        path.removeprefix("code/"): text
        for path, text in tree.items()
        if path.startswith("code/")
        and path.endswith(".hpp")
        and not path.endswith(PROOFS)
        and path.split("/")[1] in MODULES
    }
    write_pages(root, headers)
    # Breathe fails if an XML file of the previous build is gone. The pages depend on our stamp.
    vars(app.env).pop("breathe_file_state", None)
    if not text_only.active():
        doxygen(root, stage.name, headers)
        read_index(root)  # now, and not once more in each of the processes that read pages


def doxygen(root, stage, headers):
    out = root / "build" / "doxygen"
    content = digest(repr((FORMAT, DOXYFILE, stage, sorted(headers.items()))))
    stamp = out / "stamp"
    if stamp.exists() and stamp.read_text() == content:
        return
    shutil.rmtree(out, ignore_errors=True)
    with ascii_temp_dir() as work:
        for path, text in headers.items():
            (work / "code" / path).parent.mkdir(parents=True, exist_ok=True)
            (work / "code" / path).write_text(without_annotations(text), encoding="utf-8")
        _run(work)
        shutil.copytree(work / "xml", out / "xml")
    for path in (out / "xml").glob("*.xml"):
        simplify(path)
    split(out)
    stamp.write_text(content)


def split(out: Path) -> None:
    """Writes a folder for each header, with Doxygen's XML for only that header's symbols."""
    index = ET.parse(out / "xml" / "index.xml").getroot()
    entries: dict[str, list[ET.Element]] = {}
    for entry in index:
        file = out / "xml" / f"{entry.get('refid')}.xml"
        for header, xml in _by_header(file):
            (out / header).mkdir(parents=True, exist_ok=True)
            (out / header / file.name).write_bytes(xml)
            own = ET.Element(entry.tag, entry.attrib)
            own[:] = [child for child in entry if child.get("refid", "").encode() in xml]
            entries.setdefault(header, []).append(own)
    for header, inside in entries.items():
        index[:] = inside
        ET.ElementTree(index).write(out / header / "index.xml", encoding="utf-8")


def _by_header(file: Path) -> Iterator[tuple[str, bytes]]:
    """Yields each header that needs this XML file, and the part of the file that it needs."""
    root = ET.parse(file).getroot()
    headers = {h for h in map(_header, root.iter("location")) if h.endswith(".hpp")}
    namespace = root.find("compounddef[@kind='namespace']")
    if namespace is None:
        yield from ((header, file.read_bytes()) for header in headers)
        return
    namespace[:] = [child for child in namespace if child.tag != "innerclass"]
    sections = {section: list(section) for section in namespace.iter("sectiondef")}
    for header in headers:
        for section, members in sections.items():
            section[:] = [m for m in members if header in map(_header, m.iter("location"))]
        yield header, ET.tostring(root)


def _run(work):
    try:
        done = subprocess.run(
            ["doxygen", "-"],
            input=DOXYFILE.format(source=work / "code", out=work),
            text=True,
            capture_output=True,
            check=False,
        )
    except FileNotFoundError:
        raise ExtensionError(
            "doxygen: the program is not installed — apt-get install doxygen"
        ) from None
    for line in done.stderr.splitlines():
        if ("warning:" in line or "error:" in line) and "Internal inconsistency" not in line:
            logger.warning("%s", line.replace(f"{work}/", ""))
    if done.returncode:
        raise ExtensionError(f"doxygen stopped with {done.returncode} — fix the errors above")


def simplify(path):
    """Takes out initialisers that Sphinx cannot parse as C++ (lambdas, and strings in several
    parts); the declaration stays. Also removes the graphs, which no page shows and Breathe parses
    slowly."""
    text = path.read_text(encoding="utf-8")
    mended = re.sub(r"<initializer>=?\s*\[.*?</initializer>", "", text, flags=re.S)
    mended = re.sub(r"<initializer>[^<]*&quot;\s+&quot;[^<]*</initializer>", "", mended)
    mended = re.sub(r"<(\w+graph)>.*?</\1>", "", mended, flags=re.S)
    if mended != text:
        path.write_text(mended, encoding="utf-8")


def preface(text):
    """The comment that opens a header, as lines without their slashes."""
    lines = []
    for line in text.splitlines():
        if not line.startswith("//"):
            break
        lines.append(line[2:].removeprefix(" ").rstrip())
    return lines


def to_rst(lines):
    """A preface as reStructuredText: paragraphs, and what is indented as it stands."""
    out, literal = [], False
    for line in lines:
        if line.startswith("  ") and line.strip():
            if not literal:
                out += ["", ".. code-block:: text", ""]
                literal = True
            out.append("   " + line)
            continue
        if literal and line.strip():
            out.append("")
            literal = False
        line = re.sub(r"`([^`]+)`", r"\0\1\0", line)
        line = re.sub(r"([*|\\])", r"\\\1", line)
        line = re.sub(r"(\w)_(?=\W|$)", r"\1\\_", line)
        out.append(line.replace("\0", "``"))
    return "\n".join(out)


def page_name(header):
    return header.removesuffix(".hpp").replace("/", "-").replace("_", "-")


def intro_of(root: Path, page: str) -> str:
    """Returns the directive that includes the introduction of an API page, or "" if it has none."""
    file = f"{INTROS}/{page}.rst"
    return f".. include:: /{file}\n\n" if (root / file).exists() else ""


def module_page(module: str, headers: Iterable[str], intro: str = "") -> str:
    """Returns the page under which the sidebar groups the headers of one module."""
    title = f"{module}/"
    pages = "".join(f"   {page_name(h)}\n" for h in sorted(headers) if h.startswith(title))
    opening = f"{intro}Headers\n-------\n\n" if intro else ""
    return (
        f"{title}\n{'=' * len(title)}\n\n{opening}"
        f"The API reference of the module ``{module}`` has one page for each header.\n\n"
        f".. toctree::\n   :maxdepth: 1\n\n{pages}"
    )


def write_pages(root, headers):
    folder = root / GENERATED
    folder.mkdir(parents=True, exist_ok=True)
    wanted = {}
    for header, text in headers.items():
        line = "=" * len(header)
        intro = intro_of(root, page_name(header))
        wanted[folder / f"{page_name(header)}.rst"] = (
            f"{header}\n{line}\n\n{to_rst(preface(text))}\n\n{intro}.. api:: {header}\n"
        )
    for module in {header.split("/")[0] for header in headers}:
        page = f"{text_only.MODULE_PAGE}{module}"
        wanted[folder / f"{page}.rst"] = module_page(module, headers, intro_of(root, page))
    for old in set(folder.glob("*.rst")) - set(wanted):
        old.unlink()
    for path, text in wanted.items():
        if not path.exists() or path.read_text(encoding="utf-8") != text:
            path.write_text(text, encoding="utf-8")


def read_index(root):
    """What Doxygen found: header -> [(kind, qualified name, id)] in the header's order."""
    place = Path(root) / "build" / "doxygen"
    return _read_index(place / "xml", (place / "stamp").read_text())


@lru_cache(maxsize=1)
def _read_index(xml, stamp):
    found: dict[str, list[tuple]] = {}
    for path in sorted(xml.glob("*.xml")):
        if path.name in ("index.xml", "Doxyfile.xml"):
            continue
        for compound in ET.parse(path).getroot().iter("compounddef"):
            kind, name = compound.get("kind"), compound.findtext("compoundname", "")
            place = compound.find("location")
            if (
                kind in ("class", "struct", "union")
                and place is not None
                and compound.get("prot", "public") == "public"
            ):
                found.setdefault(_header(place), []).append(
                    (int(place.get("line", 0)), kind, name, compound.get("id"), "")
                )
            if kind not in ("namespace", "file"):
                continue
            for member in compound.iter("memberdef"):
                place = member.find("location")
                if kind == "file" and member.get("kind") != "define":
                    continue
                if place is None or (
                    kind == "file"
                    and _header(place) != compound.findtext("compoundname")
                    and not _header(place).endswith(name)
                ):
                    continue
                qualified = (
                    f"{name}::{member.findtext('name')}"
                    if kind == "namespace"
                    else member.findtext("name")
                )
                found.setdefault(_header(place), []).append(
                    (
                        int(place.get("line", 0)),
                        member.get("kind"),
                        qualified,
                        member.get("id"),
                        member.findtext("argsstring") or "",
                    )
                )
    return {header: sorted(set(items)) for header, items in found.items()}


def _header(place):
    return re.sub(r"^.*?code/", "", place.get("file", ""))


class Api(SphinxDirective):
    """Every public symbol of a header, each once, in the header's order."""

    required_arguments = 1

    def run(self):
        header = self.arguments[0]
        items = read_index(self.env.srcdir).get(header, [])
        self.env.note_dependency(str(Path(self.env.srcdir) / "build" / "doxygen" / "stamp"))
        lines, holder = [], nodes.Element()
        inner = [name for _, kind, name, _, _ in items if kind in ("class", "struct", "union")]
        for _, kind, name, _, arguments in items:
            if kind in ("class", "struct", "union") and any(
                name.startswith(other + "::") for other in inner
            ):
                continue
            lines += self.directive(kind, name, arguments, f"   :path: build/doxygen/{header}")
        from docutils.statemachine import StringList

        self.state.nested_parse(StringList(lines, source=f"api:{header}"), 0, holder)
        return holder.children or [
            make("p", *words(self.state, "This header declares nothing of its own.", self.lineno))
        ]

    def directive(self, kind, name, arguments, project):
        if kind in ("class", "struct", "union"):
            return [f".. doxygen{kind}:: {name}", project, "   :members:", "   :undoc-members:", ""]
        if kind == "function":
            return [f".. doxygenfunction:: {name}{_declared(arguments)}", project, ""]
        if kind in ("enum", "typedef", "variable", "define"):
            return [f".. doxygen{kind}:: {name}", project, ""]
        return []


def _declared(arguments):
    """Without `= default` or `= delete`, which Breathe does not expect."""
    return arguments.split(" = ")[0] if arguments.endswith(("default", "delete")) else arguments


class ApiIndex(SphinxDirective):
    """The table of the reference's front page: room, header, what it is, what it declares."""

    def run(self):
        root = Path(self.env.srcdir)
        stamp = root / "build" / "doxygen" / "stamp"
        self.env.note_dependency(str(stamp))
        if not stamp.exists():  # only in a text-only build
            self.env.note_reread()
            return [nodes.paragraph("", "The table of headers is being built in the background.")]
        index = read_index(root)
        pages = {page_name(header): header for header in index}
        out = []
        for room in MODULES:
            rows = []
            for page in sorted(pages):
                header = pages[page]
                docname = f"{GENERATED}/{page}"
                if not header.startswith(room + "/") or docname not in self.env.found_docs:
                    continue
                path = root / f"{docname}.rst"
                first = path.read_text(encoding="utf-8").split("\n\n", 2)[1].replace("\n", " ")
                first = re.split(r"(?<=\.)\s", first, maxsplit=1)[0].rstrip(":.") + "."
                first = re.sub(r"^[^\s:]+(?: of \w+)?: (\w)", lambda m: m[1].upper(), first)
                names = list(
                    dict.fromkeys(
                        name.split("::", 1)[-1]
                        for _, kind, name, _, _ in index[header]
                        if kind in ("class", "struct", "function", "enum", "define")
                        and "<" not in name
                    )
                )
                shown = ", ".join(f"<code>{escape(name)}</code>" for name in names[:8]) + (
                    " …" if len(names) > 8 else ""
                )
                rows.append(
                    make(
                        "tr",
                        make(
                            "td", *words(self.state, f":doc:`{header} </{docname}>`", self.lineno)
                        ),
                        make("td", *words(self.state, first, self.lineno)),
                        make("td", raw(shown or "–")),
                    )
                )
            if rows:
                head = raw(
                    '<thead><tr><th scope="col">Header</th><th scope="col">What it is</th>'
                    '<th scope="col">Declares</th></tr></thead>'
                )
                table = make("table", head, make("tbody", *rows), class_="docutils api-index")
                out += [
                    make("h2", nodes.Text(f"{room}/"), id=f"room-{room}"),
                    make("div", table, class_="table-wrapper"),
                ]
        return out


def redirects(pages: Container[str]) -> dict[str, str]:
    """Returns the current page for each page of a header that has moved. `pages` are those that
    the site has."""
    found = {}
    for paths in moved.load().paths.items():
        old, new = (f"{GENERATED}/{page_name(path.removeprefix('code/'))}" for path in paths)
        if paths[0].endswith(".hpp") and old not in pages and new in pages:
            found[old] = new
    return found


def write_redirects(app: Sphinx, exception: Exception | None) -> None:
    builder = app.builder
    if exception or not isinstance(builder, StandaloneHTMLBuilder) or text_only.active():
        return
    for old, new in redirects(app.env.found_docs).items():
        page = REDIRECT.format(uri=escape(builder.get_relative_uri(old, new)))
        write_if_changed(Path(builder.get_outfilename(old)), page)


def setup(app):
    app.connect("build-finished", write_redirects)
    app.connect("builder-inited", generate)
    api_links.setup(app)
    app.add_directive("api", Api)
    app.add_directive("api-index", ApiIndex)
