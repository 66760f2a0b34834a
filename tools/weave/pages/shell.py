"""The sessions of the directive `shell`: a `./book shell` launcher, and the commands typed at it.

docs/contributing/directives.rst describes the markup, and typist.py checks the sessions.
"""

import re
import shlex
from argparse import ArgumentError, ArgumentParser
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from weave.errors import WeaveError
from weave.pages import terminal
from weave.pages.rst import Directive
from weave.story import Stage, Story

LAUNCHER = "./book shell"
NAMES = "abcde"
INTERRUPT = "^C"
IN_PAGE = "in-page"
PAGE_LACKS = "page-lacks"
QUESTION = re.compile(r"compares:|(success|failure) requests \(get, put, del\):")  # of `txn -i`


@dataclass(frozen=True)
class Launch:
    """The arguments of `./book shell` that define a session."""

    chapter: str = ""
    members: int = 3
    join_etcd: bool = False
    flags: tuple[str, ...] = ()

    @property
    def prompt(self) -> str:
        return f"({self.chapter or 'raftetcd'}) $ "

    @property
    def banner(self) -> str:
        *others, last = list(NAMES[: self.members])
        if not others:
            return "Member a is running. Type help, or exit to stop it."
        names = f"{', '.join(others)} and {last}"
        return f"Members {names} are running, and a leads. Type help, or exit to stop them."

    def stage(self, story: Story) -> Stage:
        return (story.stages_of(self.chapter) or story.stages)[-1] if self.chapter else story.last


def server_of(story: Story, stage: Stage) -> str:
    """Returns the name of the server that a stage works on, or "" if it has none."""
    for name in ("raftkv", "raftwitness"):
        if f"code/programs/{name}_main.cpp" in stage.born:
            return name
    return "raftetcd" if story.is_alive("code/programs/raftetcd_main.cpp", stage) else ""


def launch_of(block: Directive) -> Launch:
    """Parses the argument of a block that starts a session."""
    parser = ArgumentParser(add_help=False, allow_abbrev=False, exit_on_error=False)
    parser.add_argument("chapter", nargs="?", default="")
    parser.add_argument("--members", type=int, choices=range(1, len(NAMES) + 1), default=3)
    parser.add_argument("--join-etcd", action="store_true")
    ours, _, flags = block.argument.removeprefix(LAUNCHER).partition(" -- ")
    try:
        known, unknown = parser.parse_known_args(ours.split())
        if block.argument.startswith(LAUNCHER) and not unknown:
            return Launch(**vars(known), flags=tuple(shlex.split(flags)))
    except ArgumentError, ValueError:
        pass
    usage = f"write {LAUNCHER} [CHAPTER] [--members N] [--join-etcd] [-- FLAGS]"
    raise WeaveError(block.file, block.line, "the session has no valid launcher", usage)


@dataclass
class Session:
    launch: Launch
    blocks: list[Directive] = field(default_factory=list)

    @property
    def commands(self) -> list[terminal.Command]:
        return [command for block in self.blocks for command in terminal.commands(block)]

    @property
    def lacking(self) -> str:
        """A command or program that it uses and the prompt in the pages lacks, or ""."""
        return self.blocks[0].options.get(PAGE_LACKS, "")

    @property
    def is_playable(self) -> bool:
        """Whether the prompt in the pages offers to play it. The check `prompt-sessions` does."""
        return not self.lacking

    @property
    def is_in_page(self) -> bool:
        """Whether it is written for the page's prompt, so that the page shows no launcher."""
        return IN_PAGE in self.blocks[0].options

    @property
    def is_open(self) -> bool:
        return self.blocks[0].options.get(IN_PAGE) == "open"

    def as_json(self) -> dict[str, Any]:
        return {
            "chapter": self.launch.chapter,
            "prompt": self.launch.prompt,
            "members": self.launch.members,
            "joinEtcd": self.launch.join_etcd,
            "playable": self.is_playable,
            "inPage": self.is_in_page,
            "isOpen": self.is_open,
            "flags": list(self.launch.flags),
            "commands": [
                {"text": each.text, "output": each.output, "typed": typed(each.output)}
                for each in self.commands
            ],
        }


def sessions(page: Sequence[Directive]) -> list[Session]:
    """Returns a page's sessions. A block without a launcher continues the previous session."""
    found: list[Session] = []
    for block in page:
        if block.name == "shell":
            if block.argument or not found:
                found.append(Session(launch_of(block)))
            found[-1].blocks.append(block)
    return found


def typed(output: Sequence[str]) -> list[int]:
    """Returns the indexes of the lines under a command that the reader types."""
    found, is_answer = [], False
    for index, line in enumerate(output):
        if is_answer or line == INTERRUPT:
            found.append(index)
        is_answer = bool(QUESTION.fullmatch(line) or (is_answer and line))
    return found


def matches(shown: Sequence[str], printed: Sequence[str], any_order: bool = False) -> bool:
    """Returns whether a command has printed what the page shows."""
    if not any_order:
        text = "\n".join(map(str.rstrip, printed)).strip("\n")
        lines = "\n".join(map(str.rstrip, shown)).strip("\n").splitlines()
        parts = ("(.*\n)*" if x == terminal.ANY_TEXT else _pattern(x) + "\n" for x in lines)
        return bool(re.fullmatch("".join(parts), text + "\n" if text else ""))
    rest = [line.rstrip() for line in printed if line.strip()]
    # Exact lines choose first, because a line with `…` might match theirs too.
    for line in sorted(filter(str.strip, shown), key=lambda x: (terminal.ANY_TEXT in x, -len(x))):
        if line == terminal.ANY_TEXT:
            return True
        found = next((each for each in rest if re.fullmatch(_pattern(line), each)), None)
        if found is None:
            return False
        rest.remove(found)
    return not rest


def _pattern(line: str) -> str:
    return ".+".join(map(re.escape, line.rstrip().split(terminal.ANY_TEXT)))
