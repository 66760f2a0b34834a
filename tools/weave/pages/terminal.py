"""Guards a recipe for stock etcd, the directive `terminal`, runs it, and compares its output.

A check runs the guard that the page prints.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from weave.errors import WeaveError
from weave.pages.rst import Directive

PROMPT, ANY_TEXT = "$ ", "…"
PORT = re.compile(r"(?<=127\.0\.0\.1:)\d{5}\b")
PROGRAM = re.compile(r"(?<![\w/-])(?:etcd|etcdctl|etcdutl|curl|perl|python3)(?= )")
SEPARATOR = "\x1e"
PRINT_SEPARATOR = r"(status=$?; printf '\036'; exit $status)"
TIME_LIMIT = 100  # seconds for a session
# A new Bash has none of the reader's aliases, and `env -i` drops variables such as ETCD_WAL_DIR,
# which would point the programs at a real cluster. Without `--foreground`, Ctrl-C would not reach a
# session that was saved as a script. Pygments would show all that follows <<'END' as one string.
START = 'env -i PATH="$PATH" timeout -v --foreground {seconds} bash <<"END"'
END = "END"
CLEAN_UP = """trap 'exec 2>&-; kill -9 $(jobs -p); wait; rm -rf "$dir"; exit' EXIT INT"""
REQUIRE_PROGRAMS = "type {} >/dev/null || exit"
REQUIRE_PORTS = """for port in {}; do \\
    (: </dev/tcp/127.0.0.1/$port) 2>/dev/null && \\
    echo "Port $port is in use." && exit 1; done"""


@dataclass
class Command:
    file: str
    line: int
    text: str
    output: list[str] = field(default_factory=list)

    def error(self, message: str, remedy: str) -> WeaveError:
        return WeaveError(self.file, self.line, message, remedy)


def commands(block: Directive) -> list[Command]:
    found: list[Command] = []
    for number, line in enumerate(block.content, block.content_line):
        if found and found[-1].text.endswith("\\"):
            found[-1].text += f"\n{line}"
        elif line.startswith(PROMPT):
            found.append(Command(block.file, number, line.removeprefix(PROMPT)))
        elif found:
            found[-1].output.append(line)
        else:
            break
    if not found:
        remedy = f"begin it with `{PROMPT}`"
        raise WeaveError(block.file, block.line, "the block has no first command", remedy)
    return found


def shown(block: Directive) -> str:
    """Returns the text that the page shows."""
    return "\n".join([*(PROMPT + text for text in _guard(block)), *block.content, PROMPT + END])


def script(block: Directive, after_each: Sequence[str] = ()) -> str:
    """Returns the commands that the page shows, with `after_each` after each of the author's."""
    body = [text for command in commands(block) for text in (command.text, *after_each)]
    return "\n".join([*_guard(block), *body, END])


def check(block: Directive, call: Callable[[list[str]], str]) -> list[WeaveError]:
    """Runs a recipe. `call` runs a program, and returns all that it printed."""
    try:
        session = commands(block)
    except WeaveError as error:
        return [error]
    *outputs, rest = call(["bash", "-c", script(block, [PRINT_SEPARATOR])]).split(SEPARATOR)
    errors = [
        command.error(f"the command prints {output!r}", "correct the command or its output")
        for command, output in zip(session, outputs)
        if not _matches(command.output, output.splitlines())
    ]
    if len(outputs) < len(session):
        errors.append(session[len(outputs)].error(f"the command did not end: {rest!r}", "fix it"))
    elif rest:
        errors.append(session[-1].error(f"the session ends with {rest!r}", "fix it"))
    return errors


def _guard(block: Directive) -> list[str]:
    """Returns the commands that precede a recipe."""
    text = "\n".join(command.text for command in commands(block))
    start = [START.format(seconds=TIME_LIMIT), CLEAN_UP]
    for template, pattern in ((REQUIRE_PROGRAMS, PROGRAM), (REQUIRE_PORTS, PORT)):
        if found := sorted(set(pattern.findall(text))):
            start.append(template.format(" ".join(found)))
    return start


def _matches(shown: Sequence[str], printed: Sequence[str]) -> bool:
    expected, actual = ("\n".join(map(str.rstrip, each)).strip("\n") for each in (shown, printed))
    return bool(re.fullmatch(".+".join(map(re.escape, expected.split(ANY_TEXT))), actual))
