"""What a page says about its stage, generated: opening, map, proofs, runs and breaks."""

from __future__ import annotations

import re
from html import escape
from typing import Any

from docutils import nodes
from docutils.parsers.rst import directives

from weave.cpp import lexer
from weave.cpp.symbols import Symbol, brief
from weave.errors import WeaveError, did_you_mean
from weave.lint.rooms import ROOMS
from weave.pages import breaks, coverage, measured_html, terminal, times, withheld, words
from weave.pages.render import highlighted
from weave.pages.words import N_, _
from weave.sphinx_ext import base
from weave.sphinx_ext.source import SHOWN
from weave.story import PROOFS, Chapter, Stage
from weave.trees.diff import ADDED, REMOVED, Row

ENDING = re.compile(r"(_test)?\.[ch]pp$")
# Translators: what a chapter does to a file
IS_BORN, CHANGES, RETIRES = N_("added"), N_("changed"), N_("removed")
TIMES_PAGE = "docs/reference/chapter-times"
ONLY_PASSED = re.compile(r"(\[=+\].*\n)?\[  PASSED  \].*")  # GoogleTest's brief report


def search_terms(listed: str, title: str = "") -> list[str]:
    """A translated page is also found by its English terms and title."""
    if words.translating():
        translated = words.text(listed, "search terms; add the synonyms that readers type")
        listed = ",".join([translated, listed, title.replace(":", ",")])
    terms = (" ".join(term.split()) for term in re.split("[,，、]", listed))
    return list(dict.fromkeys(term for term in terms if term))


class ChapterDirective(base.WeaveDirective):
    """The opening: number, promise, and the status strip."""

    required_arguments = 1
    option_spec = {
        "promise": directives.unchanged,
        "needs": directives.unchanged,
        "terms": directives.unchanged,
    }

    def make(self) -> list[nodes.Node]:
        history = base.history()
        chapter = history.story.chapter(self.arguments[0])
        if chapter != self.chapter:
            raise WeaveError(
                "",
                None,
                f"the page opens the chapter {chapter.slug}",
                f"name its own slug, {self.env.docname.rpartition('/')[2]}",
            )
        stages = history.stages_of(chapter)
        opening = nodes.container(classes=["chapter-opening"])
        opening["terms"] = search_terms(self.options.get("terms", ""), chapter.title)
        opening += base.raw(
            f'<p class="chapter-number"><span class="chapter-part">Part '
            f'{chapter.part}</span> <span class="chapter-n">{chapter.number}'
            f"</span></p>"
        )
        if self.options.get("promise"):
            opening += nodes.paragraph(
                "",
                "",
                *self.inline(self.options["promise"], "promise"),
                classes=["chapter-promise"],
            )
        effort = times.effort(history, chapter)
        facts = nodes.container(classes=["chapter-facts"])
        minutes = times.duration(effort.minutes_to_read)
        facts += base.raw(f'<p class="chapter-time"><strong>{_("To read")}</strong> {minutes}</p>')
        if self.options.get("needs"):
            needs = nodes.paragraph(
                "",
                "",
                nodes.strong("", _("Prerequisites: ")),
                *self.inline(self.options["needs"], "what the chapter needs"),
                classes=["chapter-needs"],
            )
            facts += needs
        facts += base.folded(_("Code and tests"), base.raw(self._strip(chapter, stages, effort)))
        opening += facts
        return [opening]

    def _strip(self, chapter: Chapter, stages: list[Stage], effort: times.Effort) -> str:
        history = base.history()
        facts = self._times(effort)
        if stages:
            last, before = stages[-1], history.previous(stages[0])
            facts.append(
                (
                    _("Stages") if len(stages) > 1 else _("Stage"),
                    ", ".join(f"<code>{s.name}</code>" for s in stages),
                )
            )
            if siblings := history.story.siblings(chapter):
                links = ", ".join(map(self._link, siblings))
                several = len(siblings) > 1
                name = _("Shared with chapters") if several else _("Shared with chapter")
                facts.append((name, links))
            tests, known = history.tests(last), {t.name for t in history.tests(before)}
            new = sum(t.name not in known for t in tests)
            tested = _("{tests}, {new} of them new", tests=_tests(len(tests)), new=new)
            facts.append((_("Built and tested"), tested))
            added, removed = _change(chapter, stages)
            facts.append((_("Code"), _("+{added} −{removed} lines", added=added, removed=removed)))
            self._note(stages)
            uri = self.source_uri(last)
            if uri:
                facts.append(
                    (_("Source"), f'<a href="{escape(uri)}">{_("browse or download")}</a>')
                )
        inner = "".join(f"<div><dt>{name}</dt> <dd>{value}</dd></div>" for name, value in facts)
        return f'<dl class="b-strip chapter-strip">{inner}</dl>'

    def _link(self, chapter: Chapter) -> str:
        docname = chapter.page.removesuffix(".rst")
        if docname not in self.env.found_docs:  # a course may leave the chapter out
            return str(chapter.number)
        uri, title = escape(self.page_uri(docname)), escape(chapter.title)
        return f'<a href="{uri}" title="{title}">{chapter.number}</a>'

    def _times(self, effort: times.Effort) -> list[tuple[str, str]]:
        facts = []
        if effort.typed_lines:
            time, lines = times.duration(effort.minutes_to_build), f"{effort.typed_lines:,}"
            typing = _("{time} if you type its {lines} lines", time=time, lines=lines)
            facts.append((_("To build"), typing))
        if TIMES_PAGE in self.env.found_docs:
            uri = escape(self.page_uri(TIMES_PAGE))
            facts.append((_("Times"), f'<a href="{uri}">{_("how they are estimated")}</a>'))
        return facts

    def _note(self, stages: list[Stage]) -> None:
        history = base.history()
        base.note_files(
            self.env,
            *{f for s in stages for f in history.changed_files(s)},
            *{t.file for t in history.tests(stages[-1])},
        )


def _tests(count: int) -> str:
    return _("1 test") if count == 1 else _("{count} tests", count=count)


def _change(chapter: Chapter, stages: list[Stage]) -> tuple[int, int]:
    """Lines of code/ that the chapter adds and removes over these stages, without blank lines."""
    rows = [
        row
        for stage in stages
        for changed in coverage.changes(base.history(), chapter, stage).values()
        for row in changed
    ]
    return (sum(row.kind == ADDED for row in rows), sum(row.kind == REMOVED for row in rows))


class MapDirective(base.WeaveDirective):
    """The rooms, those of this chapter lit, and what is born and changed in them."""

    has_content = False

    def make(self) -> list[nodes.Node]:
        history, stages = base.history(), self.stages
        touched = {
            (stage, file): rows
            for stage in stages
            for file, rows in coverage.changes(history, self.chapter, stage).items()
        }
        base.note_files(self.env, *{file for _stage, file in touched})
        lit = {file.split("/")[1] for _stage, file in touched}
        here = {
            file.split("/")[1]
            for file in history.story.files_alive(stages[-1])
            if file.startswith("code/")
        }
        items = "".join(
            f'<li class="{"b-lit" if room in lit else "b-dim"}">{room}/'
            f"{'<span class=b-sr> (this chapter)</span>' if room in lit else ''}</li>"
            for room in ROOMS
            if room in here | lit
        )
        rooms = base.raw(
            f'<ol class="b-rooms" aria-label="Modules of code/, lowest layer first">{items}</ol>'
        )
        head = [_("File"), _("Change"), _("Symbols"), _("Lines")]
        if len(stages) > 1:
            head.insert(1, _("Stage"))
        together: dict[tuple[Stage, str], dict[str, list[Row]]] = {}
        for (stage, file), changed in touched.items():
            together.setdefault((stage, ENDING.sub("", file)), {})[file] = changed
        rows = [
            self._row(stage, stem, files, len(stages) > 1)
            for (stage, stem), files in together.items()
        ]
        if not rows:
            return [rooms]
        table = base.table(head, rows, "b-map")
        return [rooms, *base.folded(_("Files that this chapter touches"), table)]

    def _row(
        self, stage: Stage, stem: str, changes: dict[str, list[Row]], staged: bool
    ) -> list[list[nodes.Node]]:
        """A header, its source and its tests are one thing."""
        files = sorted(changes, key=lambda file: (file.endswith(PROOFS), not file.endswith(".hpp")))
        names = [
            self._file(stage, file, file.removeprefix(stem if file != files[0] else "code/"))
            for file in files
        ]
        what = {self._fate(stage, file) for file in files}
        rows = [row for file in files for row in changes[file]]
        added = sum(row.kind == ADDED for row in rows)
        cells: list[list[nodes.Node]] = [
            base.joined(names, " "),
            [nodes.Text(_(what.pop() if len(what) == 1 else CHANGES))],
            base.joined(self._names(stage, {file: changes[file] for file in files})),
            [nodes.Text(f"+{added}\u00a0−{len(rows) - added}")],
        ]
        if staged:
            cells.insert(1, [nodes.literal("", stage.name)])
        return cells

    def _fate(self, stage: Stage, file: str) -> str:
        history = base.history()
        before = history.alive(history.previous(stage), file)
        after = history.alive(stage, file)
        return CHANGES if before and after else RETIRES if before else IS_BORN

    def _file(self, stage: Stage, file: str, text: str) -> nodes.Node:
        """Its name, or the end of it, as a link to its text."""
        at = base.history().previous(stage) if self._fate(stage, file) == RETIRES else stage
        uri = self.source_uri(at, file) if at and file.endswith(SHOWN) else ""
        name = nodes.literal("", text)
        return nodes.reference("", "", name, refuri=uri, internal=True) if uri else name

    def _names(self, stage: Stage, files: dict[str, list[Row]]) -> list[nodes.Node]:
        symbols: list[str] = []
        for file, rows in files.items():
            if file.endswith(PROOFS) or self._fate(stage, file) == RETIRES:
                continue
            for symbol in touched_symbols(stage, file, rows):
                if not any(f"{symbol.qualified}::".startswith(f"{each}::") for each in symbols):
                    symbols.append(symbol.qualified)
        tests = sum(t.file in files for t in base.history().tests(stage))
        return [
            base.symbol_xref(self.env, name, text, [stage])
            for name, text in zip(symbols, brief(symbols))
        ] + ([nodes.Text(_tests(tests))] if tests else [])


def touched_symbols(stage: Stage, file: str, rows: list[Row]) -> list[Symbol]:
    """The outermost symbols with one of these lines; a class stands for its members."""
    history = base.history()
    lines = [row.new for row in rows if row.new]
    out: dict[str, Symbol] = {}
    for symbol in history.index(stage).outermost(file):
        if any(symbol.holds(line) for line in lines) and "<" not in symbol.qualified:
            if symbol.scope not in out and "operator" not in symbol.name:
                out.setdefault(symbol.qualified, symbol)
    return list(out.values())


class InvariantDirective(base.WeaveDirective):
    """A named invariant; :inv: links to it, tests name it."""

    required_arguments = 1
    has_content = True

    def make(self) -> list[nodes.Node]:
        name = self.arguments[0]
        if not lexer.INVARIANT.fullmatch(name):
            raise WeaveError(
                "",
                None,
                f"{name} is not an invariant's name",
                "write INV-, the stage, and a number: INV-CHANNEL-1",
            )
        label = name.lower().replace("_", "-")
        box = nodes.container(classes=["b-invariant"], ids=[label])
        box += nodes.paragraph("", "", nodes.inline("", name, classes=["b-id"]))
        self.nested(box)
        self.env.get_domain("std").note_object("invariant", name, label, location=box)
        return [box]


class ProofsDirective(base.WeaveDirective):
    """Which test proves which invariant of this page."""

    def make(self) -> list[nodes.Node]:
        names = [d.argument for d in self.directives() if d.name == "invariant"]
        if not names:
            raise WeaveError("", None, "the page has no invariant to prove", "add `.. invariant::`")
        tests = base.history().tests(self.stage)
        rows: list[list[list[nodes.Node]]] = []
        for name in names:
            proving = [t for t in tests if name in t.invariants]
            base.note_files(self.env, *{t.file for t in proving})
            if not proving:
                raise WeaveError(
                    "",
                    None,
                    f"no test names {name} at {self.stage}",
                    f"write `// {name}` right above the TEST that proves it",
                )
            links: list[nodes.Node] = []
            for test in proving:
                code, uri = (
                    nodes.literal("", test.name),
                    self.source_uri(self.stage, test.file, test.line),
                )
                links.append(
                    nodes.reference("", "", code, refuri=uri, internal=True) if uri else code
                )
            link = nodes.reference("", name, refid=name.lower().replace("_", "-"), internal=True)
            rows.append([[link], base.joined(links)])
        table = base.table([_("Invariant"), _("Tests that prove it")], rows, "b-proofs")
        return base.folded(_("The tests of each invariant"), table)


class RunDirective(base.WeaveDirective):
    """A command and what it prints; `weave outputs` runs it again."""

    required_arguments = 1
    final_argument_whitespace = True
    has_content = True
    option_spec = {
        "stage": directives.unchanged,
        "in": directives.unchanged,
        "exit": directives.nonnegative_int,
    }

    def make(self) -> list[nodes.Node]:
        assert self.stage
        output = [] if ONLY_PASSED.fullmatch("\n".join(self.content)) else list(self.content)
        text = "\n".join([f"$ {self.arguments[0]}", *output])
        block = nodes.literal_block(text, text, language="console", classes=["b-console"])
        block["linenos"] = False
        box = nodes.container("", block, classes=["b-run"])
        if self.options.get("in") == "repo":
            box += nodes.paragraph("", _("Run this in the repository's root."), classes=["b-where"])
        if self.content and not output:
            box += nodes.paragraph("", _("Expected result: all tests pass."), classes=["b-where"])
        return [box]


class TerminalDirective(base.WeaveDirective):
    """A recipe for stock etcd and its output, which weave/pages/terminal.py compares."""

    has_content = True

    def make(self) -> list[nodes.Node]:
        page = self.directives()
        this = next(d for d in page if d.name == "terminal" and d.content == list(self.content))
        text = terminal.shown(this)
        block = nodes.literal_block(text, text, language="console", classes=["b-console"])
        block["linenos"] = False
        box = nodes.container("", block, classes=["b-run", "b-real-etcd"])
        note = _(
            "Paste everything up to ``END`` into Bash, with etcd 3.7's programs on your "
            "``PATH``. The first lines keep the commands away from your own clusters, and stop "
            "the servers at the end or on Ctrl-C."
        )
        box.insert(0, nodes.paragraph("", "", *self.own(note), classes=["b-where"]))
        return [box]


class BreakItDirective(base.WeaveDirective):
    """One wrong line, why it is wrong, and the test that dies of it."""

    required_arguments = 1
    has_content = True
    option_spec = {
        "find": directives.unchanged_required,
        "replace": directives.unchanged,
        "dies": directives.unchanged_required,
        "order": directives.unchanged_required,
        "stage": directives.unchanged,
    }

    def make(self) -> list[nodes.Node]:
        found = breaks.build(
            base.history(),
            self.arguments[0],
            self.options.get("find", ""),
            self.options.get("replace", ""),
            self.options.get("dies", ""),
            self.stage,
        )
        base.note_files(self.env, found.file)
        tasks = self.config.weave_withheld or []
        if task := withheld.task_at(tasks, base.history(), found.stage, found.file, found.line):
            return [self.yours(task)]
        test = next(t for t in base.history().tests(found.stage) if t.name == found.dies)
        uri = self.source_uri(found.stage, test.file, test.line)
        code: nodes.Node = nodes.literal("", found.dies)
        code = nodes.reference("", "", code, refuri=uri, internal=True) if uri else code
        box = nodes.container(classes=["b-break"])
        symbols = base.history().index(found.stage).of_file(found.file)
        scope = next((s for s in reversed(symbols) if s.holds(found.line)), None)
        box["bug_place"] = (found.stage.name, found.file, found.line)
        box["scope"] = scope.name if scope else found.file
        self.env.temp_data.setdefault("weave_breaks", []).append(found.file)
        box += base.raw(self._figure(found))
        box["in_context"] = self._figure(found, scope)  # for the slides
        box += nodes.paragraph(
            "", "", nodes.Text(_("The test that fails: ")), code, classes=["b-where"]
        )
        return [self.nested(box)]

    def _figure(self, found: breaks.Break, scope: Symbol | None = None) -> str:
        """The changed lines. With a `scope`, also the rest of that definition."""
        old = highlighted(base.history().text(found.stage, found.file))

        def context(first: int, last: int) -> str:
            line = '<span class="x-line x-ctx" data-n="{}">{}\n</span>'
            return "".join(line.format(n, old[n - 1]) for n in range(first, last + 1))

        above = below = ""
        if scope:
            start = (
                scope.line if scope.line < found.line else found.line - 3
            )  # a constant's comment
            above = context(max(1, start), found.line - 1)
            below = context(found.line + len(found.before), scope.last_line)
        correct, bug = _("correct"), _("bug")
        gone = "".join(
            f'<del class="x-line x-del" data-o="{n}" data-label="{correct}">{old[n - 1]}\n</del>'
            for n in range(found.line, found.line + len(found.before))
        )
        # Pygments recognizes a comment only if a newline ends it.
        new = highlighted("".join(f"{line}\n" for line in found.after))[:-1]
        come = "".join(
            f'<ins class="x-line x-add" data-n="{n}" data-label="{bug}">{line}\n</ins>'
            for n, line in enumerate(new, found.line)
        )
        if not come:
            note = _("the correct code is deleted")
            come = f'<span class="x-deleted" data-label="{bug}" data-note="{note}"></span>'
        file = escape(found.file.removeprefix("code/"))
        ident = f"x-break-{len(self.env.temp_data['weave_breaks'])}"
        badge, label = _("Deliberate bug"), _("{file}, broken", file=file)
        return (
            f'<figure class="excerpt x-broken" id="{ident}" data-view="bug"><figcaption>'
            f'<span class="x-where"><span class="x-badge">{badge}</span> '
            f'<span class="x-key" data-label="{correct}"></span><span class="x-file">{file}</span>'
            '</span></figcaption><section class="x-code highlight"><pre tabindex="0" '
            f'role="group" aria-label="{label}"><code>{above}{gone}{come}{below}'
            "</code></pre></section></figure>"
        )


class MeasuredDirective(base.WeaveDirective):
    """Numbers that a machine measured, and which machine; not compared."""

    required_arguments = 1
    option_spec = {"without": directives.unchanged_required}

    def make(self) -> list[nodes.Node]:
        folder = base.history().root / "chapters/measured"
        file = f"chapters/measured/{self.arguments[0]}.txt"
        base.note_files(self.env, file)
        try:
            text = (base.history().root / file).read_text(encoding="utf-8").rstrip()
        except OSError:
            known = [p.stem for p in folder.glob("*.txt")]
            raise WeaveError(
                "",
                None,
                f"{file} does not exist",
                did_you_mean(self.arguments[0], known, "write it with `./book bench --save`"),
            ) from None
        if unwanted := self.options.get("without"):
            text = "\n".join(line for line in text.split("\n") if unwanted not in line)
        block = nodes.literal_block(text, text, language="text", classes=["b-measured"])
        output = nodes.container("", block, classes=["b-run"])
        view = measured_html.view(text)
        if not view:
            block["classes"].append("measured-text")
            return [output]
        fold = f'<details class="transcript"><summary>{_("The same results as text")}</summary>'
        return [base.raw(view), base.raw(fold), output, base.raw("</details>")]


def setup(app: Any) -> None:
    app.add_object_type("invariant", "inv", override=True)
    app.add_directive_to_domain("std", "invariant", InvariantDirective, override=True)
    for name, directive in (
        ("chapter", ChapterDirective),
        ("map", MapDirective),
        ("proofs", ProofsDirective),
        ("run", RunDirective),
        ("terminal", TerminalDirective),
        ("break-it", BreakItDirective),
        ("measured", MeasuredDirective),
    ):
        app.add_directive(name, directive)
