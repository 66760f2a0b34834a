"""Checks the listings that a reader can edit and run in the page: see book.wasm.listings.

The unedited tests must pass, every offered bug must fail its test with an explaining sentence, and
no test may reach the time limit: use `base::LoopLimit` in a loop that a bug could make endless.
CI checks two chapters, and `--only listings` checks all.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from book.checks import listing_runs
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import PAGE_COMPILER
from book.listings import offer
from book.wasm import limits
from weave.story import Chapter
from weave.trees.history import History

IN_CI = ("front-door", "what-is-committed")  # one chapter with threads, and one without


def check(context: Context) -> Outcome:
    """In each chapter the unedited tests pass, and each deliberate bug fails its named test with
    an explaining sentence. An attempt fails its test too. No test may run into the time limit."""
    if why := listing_runs.absent():
        return Outcome(skipped=why)
    history = History()
    chapters = [history.story.chapter(slug) for slug in offer.record()]
    problems, runs = [], []
    for chapter in chapters:
        path = PAGE_COMPILER / offer.pack_of(chapter.slug)
        if (size := path.stat().st_size) > limits.CHAPTER:
            problems.append(f"{chapter.slug}: {size} bytes exceed the limit of {limits.CHAPTER}")
        if not context.brief or chapter.slug in IN_CI:
            runs += runs_of(history, chapter)
    problems += [
        f"{run['name']}: {problem}\n" + "\n".join(result["lines"][:20])
        for run, result in zip(runs, listing_runs.run(runs), strict=True)
        if (problem := problem_of(run, result))
    ]
    return replace(of_errors(len(runs), problems, "\n".join(problems)), brief=context.brief)


def runs_of(history: History, chapter: Chapter) -> list[dict[str, Any]]:
    """The runs that a chapter's buttons start."""
    data = offer.data(history, chapter)
    common = {"pack": str(PAGE_COMPILER / offer.pack_of(chapter.slug)), "name": chapter.slug}
    return [
        common,
        *(common | options for options in data["commands"].values()),
        *(
            common | {"bug": bug} | bug.get("options", {})
            for bug in data["bugs"] + data["attempts"]
        ),
    ]


def problem_of(run: dict[str, Any], result: dict[str, Any]) -> str:
    if hung := [test["name"] for test in result["tests"] if test["how"] == "hung"]:
        return f"{hung[0]} runs into the time limit; limit its loop with base::LoopLimit"
    if "bug" not in run:
        return "" if result["passed"] else "the unedited code does not pass"
    test = run["bug"]["test"]
    if not result["isCaught"]:
        return f"{run['bug'].get('attempt', 'the deliberate bug')} does not fail {test}"
    if "attempt" not in run["bug"] and not result["leading"]["sentence"]:
        return f"{test} does not say what the deliberate bug broke; add a sentence with <<"
    return ""
