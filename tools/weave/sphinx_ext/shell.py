"""The directive `shell`: a session's launcher, and commands that are copied one at a time."""

import json
from html import escape
from typing import Any

from docutils import nodes
from docutils.parsers.rst import directives

from weave.pages import shell, terminal
from weave.pages.words import _
from weave.sphinx_ext import base


class launcher(nodes.container):
    """The block that starts a session. Its HTML carries the whole session, for scripts."""


class ShellDirective(base.WeaveDirective):
    optional_arguments = 1
    final_argument_whitespace = True
    has_content = True
    option_spec = {
        shell.IN_PAGE: lambda value: directives.choice(value or "", ("", "open")),
        shell.PAGE_LACKS: directives.unchanged_required,
    }

    def make(self) -> list[nodes.Node]:
        # Inside some directives, docutils' line numbers are approximate.
        session, block = min(
            (
                (session, block)
                for session in shell.sessions(self.directives())
                for block in session.blocks
                if block.content == list(self.content)
            ),
            key=lambda pair: abs(pair[1].line - self.lineno),
        )
        html = "\n".join(
            _command(command, index, "$ " if session.is_in_page else session.launch.prompt)
            for index, command in enumerate(session.commands)
            if block.line <= command.line <= block.end_line
        )
        html = f'<div class="highlight"><pre class="b-session">{html}\n</pre></div>'
        lines = base.raw(f'<div class="b-console highlight-session notranslate">{html}</div>')
        box = nodes.container("", lines, classes=["b-run", "b-shell"])
        return [self._launcher(session), box] if block.argument else [box]

    def _launcher(self, session: shell.Session) -> launcher:
        data = json.dumps(session.as_json(), ensure_ascii=False)
        if session.is_in_page:
            why = _("The prompt needs JavaScript, so this page only prints the sessions.")
            note = base.raw(f"<noscript><p>{why}</p></noscript>" if session.is_open else "")
            return launcher("", note, classes=["b-launcher"], session=data)
        text = f"$ {session.blocks[0].argument}\n{session.launch.banner}"
        block = nodes.literal_block(text, text, language="console", classes=["b-console"])
        where = _(
            "Run this in the repository's root. Type the commands below only at its prompt, "
            "``{prompt}``, because in another shell they could change your own cluster.",
            prompt=session.launch.prompt.strip(),
        )
        why = _(
            "This session needs a terminal, because :doc:`the prompt in the browser "
            "</docs/try-etcd>` lacks ``{command}``.",
            command=session.lacking,
        )
        notes = [
            nodes.paragraph("", "", *self.own(note), classes=["b-where"])
            for note in ([where] if session.is_playable else [why, where])
        ]
        return launcher("", block, *notes, classes=["b-run", "b-launcher"], session=data)


def _command(command: terminal.Command, index: int, prompt: str) -> str:
    lines = [
        f'<span class="gp">{escape(prompt)}</span>'
        f'<span class="b-typed" data-command="{index}">{escape(command.text)}</span>'
    ]
    typed = shell.typed(command.output)
    for number, line in enumerate(command.output):
        kind = "b-input" if line and line != shell.INTERRUPT else "b-key"
        lines.append(f'<span class="{kind if number in typed else "go"}">{escape(line)}</span>')
    return "\n".join(lines)


def _open(writer: Any, node: launcher) -> None:
    writer.body.append(writer.starttag(node, "div", **{"data-session": node["session"]}))


def setup(app: Any) -> None:
    app.add_node(launcher, html=(_open, lambda writer, _: writer.body.append("</div>\n")))
    app.add_directive("shell", ShellDirective)
