"""The source of each stage on the site: its files, and an archive to download."""

from __future__ import annotations

import gzip
import io
import itertools
import posixpath
import re
import tarfile
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from functools import partial
from html import escape
from pathlib import Path
from typing import IO, Any, cast

from weave import moved
from weave.disk_cache import cached
from weave.pages.render import highlighted
from weave.sphinx_ext import base
from weave.story import ROOT, Stage

SHOWN = (".hpp", ".cpp")  # what a stage's page lists
INCLUDED = re.compile(r'(?<=<span class="cpf">")[\w./-]+(?="</span>)')


def _with_include_links(html: str, file: str, uris: dict[str, str]) -> str:
    """Links each #include "..." of the highlighted `file` to the included file's listing."""

    def link(found: re.Match[str]) -> str:
        uri = uris.get(f"code/{found[0]}") or uris.get(f"{posixpath.dirname(file)}/{found[0]}")
        return f'<a href="{escape(uri)}">{found[0]}</a>' if uri else found[0]

    return INCLUDED.sub(link, html)


def _former_anchors(file: str, uris: dict[str, str]) -> str:
    """Returns the anchors that `file` had before it moved, so that old links still lead to it."""
    former = [old for old in moved.load().former_paths(file) if old not in uris]
    return "".join(f'<span id="{base.anchor(old)}"></span>' for old in former)


def _listing(file: str, text: str, uris: dict[str, str]) -> str:
    name = base.anchor(file)
    lines = highlighted(text)
    if lines and not lines[-1]:
        lines = lines[:-1]
    body = "".join(
        f'<span class="x-line x-ctx" id="{name}-L{n}" data-n="{n}">{line}\n</span>'
        for n, line in enumerate(lines, 1)
    )
    body = _with_include_links(body, file, uris)
    anchors = _former_anchors(file, uris)
    return (
        f'<section id="{name}">{anchors}<h2>{escape(file)}</h2>'
        f'<figure class="excerpt x-recall" id="x-{name}"><figcaption><span class="x-where">'
        f'<span class="x-file">{escape(file)}</span> · {len(lines)} lines · '
        '<a href="#files">all files</a></span></figcaption>'
        f'<section class="x-code highlight"><pre tabindex="0" role="group" '
        f'aria-label="{escape(file)}"><code>{body}</code></pre></section></figure></section>'
    )


def page(stage: Stage, pathto_archive: str, uri: Callable[[str], str]) -> str:
    """The body of a stage's page: every file, and the text of those that this stage wrote. The
    others stand on the pages of earlier stages, so that the site grows with what is written."""
    files = {
        file: text
        for file, text in base.history().tree(stage).items()
        if file.startswith(("code/", "diagrams/")) and file.endswith(SHOWN)
    }
    since = {file: base.history().since(stage, file) for file in files}
    own = [file for file in files if since[file] == stage]
    uris = {file: f"#{base.anchor(file)}" if file in own else uri(file) for file in files}
    entries = {file: _entry(file, since[file], stage, uris) for file in files}
    chapter = base.history().story.chapter(stage.chapter)
    return (
        f"<h1>The source at {stage.name}</h1><p>Every file as it stands at the end of this "
        f"stage of chapter {chapter.number}, “{escape(chapter.title)}”. "
        f'<a href="{pathto_archive}" download>Download the tree</a>, which builds on its own, '
        f"or write it with <code>./book stage {stage.name} DIR</code>.</p>"
        f"<p>This stage wrote {len(own)} of the {len(files)} files. They are highlighted in the "
        "tree and listed below it. Every other file links to the stage that last changed it.</p>"
        f'<nav id="files" class="source-files" aria-label="Files">{_tree(entries, set(own))}</nav>'
        + "".join(_listing(file, files[file], uris) for file in own)
    )


def _entry(file: str, since: Stage, stage: Stage, uris: dict[str, str]) -> str:
    link = f'<a href="{escape(uris[file])}">{escape(posixpath.basename(file))}</a>'
    if since == stage:
        return f"<li><mark>{link}</mark></li>"
    return f"<li>{_former_anchors(file, uris)}{link} · {since.name}</li>"


def _tree(entries: dict[str, str], own: set[str], folder: str = "") -> str:
    """Returns the files below `folder` as nested lists. Folders with a file in `own` are open."""
    names = sorted(file.removeprefix(folder) for file in entries if file.startswith(folder))
    items = []
    for name in dict.fromkeys(name.partition("/")[0] for name in names if "/" in name):
        inner = f"{folder}{name}/"
        state = " open" if any(file.startswith(inner) for file in own) else ""
        items.append(
            f'<li class="source-folder"><details{state}><summary>{escape(name)}/</summary>'
            f"{_tree(entries, own, inner)}</details></li>"
        )
    items += [entries[folder + name] for name in names if "/" not in name]
    return f"<ul>{''.join(items)}</ul>"


def _wanted(app: Any) -> bool:
    """Not where answers are withheld: the source has them."""
    return app.config.weave_source_pages and app.config.weave_withheld is None


def pages(app: Any) -> Iterator[tuple[str, dict[str, Any], str]]:
    for stage in base.history().story.stages if _wanted(app) else ():
        if base.history().story.files_alive(stage):
            name = f"source/{stage.name}"
            uri = partial(base.stage_uri, app.builder, name, stage)
            yield (
                name,
                {
                    "title": f"The source at {stage.name}",
                    "body": page(stage, f"{_up(app)}_static/stages/{stage.name}.tar.gz", uri),
                },
                "page.html",
            )


def _up(app: Any) -> str:
    """From source/NAME to the root; a directory builder writes source/NAME/index.html."""
    return "../../" if app.builder.name == "dirhtml" else "../"


def archive(stage: Stage) -> bytes:
    """The clean tree as tar.gz, from what is kept if no file of it has changed."""
    files = sorted(base.history().tree(stage).items())
    depends = (stage.name, *itertools.chain(*files))
    text = cached(ROOT, "archive", depends, lambda: b64encode(_packed(stage, files)).decode())
    return b64decode(text)


def _packed(stage: Stage, files: list[tuple[str, str]]) -> bytes:
    """The same bytes for the same text."""
    raw = io.BytesIO()
    with gzip.GzipFile(fileobj=raw, mode="wb", compresslevel=6, mtime=0) as packed:
        with tarfile.open(
            fileobj=cast(IO[bytes], packed), mode="w", format=tarfile.USTAR_FORMAT
        ) as tar:
            for file, text in files:
                info = tarfile.TarInfo(f"{stage.name.lower()}/{file}")
                data = text.encode()
                info.size, info.mode = len(data), 0o644
                tar.addfile(info, io.BytesIO(data))
    return raw.getvalue()


def write_archives(app: Any, exception: Exception | None) -> None:
    is_html = getattr(app.builder, "format", "") == "html"
    if exception is not None or not is_html or not _wanted(app):
        return
    out = Path(app.outdir) / "_static" / "stages"
    out.mkdir(parents=True, exist_ok=True)
    for stage in base.history().story.stages:
        (out / f"{stage.name}.tar.gz").write_bytes(archive(stage))


def setup(app: Any) -> None:
    app.connect("html-collect-pages", pages)
    app.connect("build-finished", write_archives)
