"""Which log calls an excerpt puts behind a marker."""

import pytest

from weave.pages import log_calls
from weave.trees.diff import ADDED, KEPT, REMOVED, Row

CALL = '  info(id, " has no leader; dropping ",\n       what);'


def rows_of(code: str, *kinds: str) -> list[Row]:
    lines = f"void f() {{\n{code}\n}}".split("\n")
    marked = zip(kinds or [ADDED] * len(lines), lines, strict=True)
    return [Row(kind, n, n, line) for n, (kind, line) in enumerate(marked, 1)]


@pytest.mark.parametrize("code", [CALL, '  config_.logger(\n      raft::Level::Info, "{");'])
def test_a_whole_call_is_hidden(code: str) -> None:
    rows = rows_of(code)
    assert log_calls.select(rows, ["no leader"], ()) == [rows[1:-1]]


@pytest.mark.parametrize(
    "code",
    ['  if (late) info("a");', '  return info("a");', '  info("a"); stop();', "  log(entry);"],
)
def test_logic_is_never_hidden(code: str) -> None:
    assert log_calls.select(rows_of(code), [], ()) == []


def test_a_call_that_the_page_discusses_stays_visible() -> None:
    rows = rows_of(CALL)
    assert log_calls.select(rows, ["1 has no leader"], ()) == []
    assert log_calls.select(rows, [], [rows[2]]) == []


@pytest.mark.parametrize("kinds", [(KEPT, ADDED, ADDED, KEPT), (ADDED, KEPT, REMOVED, KEPT)])
def test_a_change_to_a_call_stays_visible(kinds: tuple[str, ...]) -> None:
    assert log_calls.select(rows_of(CALL, *kinds), [], ()) == []
