"""Judges bodies for an attempt's function natively, by the tests that *Repair it* runs."""

import re
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.scenes import story_program
from weave.cpp import testcases
from weave.pages.attempts import Attempt

NATIVE_ONLY = re.compile(r"^#ifndef __wasm__\n(.*?^)#(?:else\n(.*?^)#)?endif.*?$", re.M | re.S)
ROOT_OF_SCRIPTS = "code/rafttest/testdata_test.cpp"
MAX_WAITING = 12  # bodies at a time; one that blocks a thread is idle until its time limit


def page_story(story: str, attempts: Sequence[Attempt]) -> str:
    """Returns the part of a story that the page compiles. The lines keep their numbers."""

    def without_native(found: re.Match[str]) -> str:
        before = "\n" * (found[1].count("\n") + 1)
        return before if found[2] is None else f"{before}\n{found[2]}"

    text, runs = NATIVE_ONLY.sub(without_native, story), story_program.runs(story)
    used = {runs.get(name, name) for one in attempts for name in one.tried}
    lines = text.split("\n")
    for test in (test for test in testcases.read("", text) if test.name not in used):
        lines[test.line - 1 : test.last_line] = [""] * (test.last_line - test.line + 1)
    return "\n".join(lines)


def filter_of(test: str) -> str:
    """Returns GoogleTest's filter for a test, which may have parameters."""
    return f"{test}:*/{test}/*"


def idle_bodies(attempt: Attempt) -> list[str]:
    """Returns the bodies that do no work: an empty one, or those that return a constant."""
    code = re.sub(r"\Atemplate .*\n", "", "\n".join(attempt.lines).strip())
    result = re.split(rf"\s[\w:]*\b{attempt.symbol.name}\(", code)[0]
    if value := re.search(r"\bResult<(.*)>", result):
        return [f"return {value[1]}{{}};", "return base::Errc{1};"]
    constants = {"void": [""], "bool": ["false", "true"], "Error": ["{}", "base::Errc{1}"]}
    return [f"return {each};" for each in constants.get(re.split(r"[ :]", result)[-1], ["{}"])]


def judge(
    source: Path,
    tree: Mapping[str, str],
    test_files: Sequence[str],
    where: Path,
    bodies: Sequence[Attempt],
) -> list[str]:
    """Returns how each of the `bodies` fails what it requires, or "" for one that passes.
    `test_files` are those of the chapter's tests in `tree` that the page has."""
    story = page_story(source.read_text(encoding="utf-8"), bodies)
    runs = story_program.runs(story)
    places = {test.name: file for file in test_files for test in testcases.read(file, tree[file])}
    own = {*runs, *(test.name for test in testcases.read("", story))}
    required = {name for one in bodies for name in one.required} - own
    if unknown := sorted(required - places.keys()):
        remedy = f"name a test of {', '.join([source.name, *test_files])} that the page can run"
        raise Refusal(f"the page has no test or run {unknown[0]}", remedy)
    tests = {places[name]: tree[places[name]] for name in sorted(required)}
    edited = sorted({one.symbol.file for one in bodies})
    readers = "\n".join([story, *tests.values(), *(tree[file] for file in edited)])
    code = story_program.needed_files(tree, readers)
    if ROOT_OF_SCRIPTS.replace(".cpp", ".hpp") in code:
        code[ROOT_OF_SCRIPTS] = f'#define BOOK_ROOT "{ROOT}"\n{tree[ROOT_OF_SCRIPTS]}'
    numbered = [replace(one, name=str(number)) for number, one in enumerate(bodies)]
    code = story_program.instrumented(code, "", numbered) | tests
    story_program.build(source, code, where, story=story, apart=[*edited, *tests])

    def failure(one: Attempt) -> str:
        for name in one.required:
            played = story_program.play(where, filter_of(runs.get(name, name)), one.name)
            if not played.passed:
                return "\n".join([f"fails {name}", *played.failures[:1], *played.lines[-1:]])
        return ""

    with ThreadPoolExecutor(MAX_WAITING) as pool:
        return list(pool.map(failure, numbered))


def problems(
    source: Path,
    tree: Mapping[str, str],
    test_files: Sequence[str],
    where: Path,
    attempts: Sequence[Attempt],
) -> list[str]:
    """Only an attempt's repair may pass; the attempt, its `wrong` bodies and idle ones must not."""
    cases = [
        (replace(one, body=body), number == 0)
        for one in attempts
        for number, body in enumerate([one.repair, one.body, *one.wrong, *idle_bodies(one)])
    ]
    failures = judge(source, tree, test_files, where, [one for one, _ in cases])
    return [
        f"the repair of {one.name} {failure}"
        if is_repair
        else f"{one.name} needs a test that fails this body:\n{one.body}"
        for (one, is_repair), failure in zip(cases, failures, strict=True)
        if is_repair == bool(failure)
    ]
