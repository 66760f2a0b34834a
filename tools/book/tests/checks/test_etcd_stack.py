"""The check `etcd-stack` compares a goroutine dump with the chapter's call path."""

import re

import pytest

from book.checks import etcd_stack
from book.common.paths import ROOT
from weave import story
from weave.pages import rst, terminal

STACK = [
    "(*node).stepWithWaitOption",
    "(*node).stepWait",
    "(*node).Propose",
    "(*EtcdServer).processInternalRaftRequestOnce",
    "(*EtcdServer).raftRequest",
    "(*EtcdServer).Put",
    "(*kvServer).Put",
]
LOOPS = ["(*node).run", "(*raftNode).start.func1", "(*EtcdServer).run", "(*fifo).run"]
# The host and port of a URL, or HOST:PORT alone.
ADDRESS = re.compile(r"(?<=://)[\w.:\[\]-]+|[\w.-]*:\d{4,5}\b")


def dump(functions: list[str]) -> str:
    frames = (f"example.org/a/v3.{name}(0x1, {{0x2, 0x3}})\n\ta.go:1 +0x4\n" for name in functions)
    return "OK\ngoroutine 1 [select]:\n" + "".join(frames)


def test_the_chapters_call_path_matches_etcds_stack() -> None:
    assert etcd_stack.compare(dump(STACK + LOOPS), etcd_stack.call_path()).ok


@pytest.mark.parametrize(
    "stack",
    [[], STACK[:4] + STACK[5:], [*STACK[:4], "helper", *STACK[4:]], STACK[::-1]],
    ids=["no Put", "missing function", "additional function", "other order"],
)
def test_another_stack_fails(stack: list[str]) -> None:
    outcome = etcd_stack.compare(dump(stack + LOOPS), etcd_stack.call_path())
    assert not outcome.ok
    assert "the call path is" in outcome.log


def test_a_missing_loop_fails() -> None:
    assert not etcd_stack.compare(dump(STACK + LOOPS[1:]), etcd_stack.call_path()).ok


def test_a_chapter_without_the_call_path_fails() -> None:
    assert not etcd_stack.compare(dump(STACK + LOOPS), []).ok


def test_the_recipe_takes_the_dump_and_starts_no_debugger() -> None:
    script = etcd_stack.recipe()
    assert "pprof/goroutine" in script
    assert "dlv" not in script


def test_terminal_blocks_use_only_loopback_and_their_chapters_ports() -> None:
    addresses = [
        (chapter, address)
        for chapter in story.load().chapters
        for block in rst.read(ROOT / chapter.page, ROOT).directives
        if block.name == "terminal"
        for command in terminal.commands(block)
        for address in ADDRESS.findall(command.text)
    ]
    assert addresses
    for chapter, address in addresses:
        assert re.fullmatch(rf"127\.0\.0\.1:25{chapter.number:02}\d", address), chapter.page
