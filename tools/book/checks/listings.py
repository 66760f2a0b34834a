"""Checks the listings that a reader can edit and run in the page: see book.wasm.listings.

The unedited tests must pass, every offered bug must fail its test with an explaining sentence, and
no test may reach the time limit: use `base::LoopLimit` in a loop that a bug could make endless.
CI checks two chapters, and `--only listings` checks all.
"""

from dataclasses import replace
from typing import Any

from book.checks import listing_runs
from book.checks.outcome import Context, Outcome, of_errors
from book.common.paths import PAGE_COMPILER
from book.listings import offer
from book.wasm import limits
from weave.pages import attempts
from weave.story import Chapter
from weave.trees.history import History

IN_CI = ("front-door", "what-is-committed")  # one chapter with threads, and one without


def check(context: Context) -> Outcome:
    """In each chapter the unedited tests pass, and each deliberate bug fails its named test with
    an explaining sentence. An attempt fails, its repair passes, and the book's code prints the
    recorded runs. No test may run into the time limit."""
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
    offered = [one for one in attempts.of_chapter(history, chapter.slug) if one.requires]
    return [
        common,
        *(common | options for options in data["commands"].values()),
        *(common | {"bug": bug} for bug in data["bugs"]),
        *(common | {"repair": bug["repair"]} for bug in data["attempts"]),
        *(repair_run(one, chapter) for one in offered),
        *(repair_run(replace(a, body=a.repair), chapter) | {"isRepair": True} for a in offered),
    ]


def repair_run(attempt: attempts.Attempt, chapter: Chapter) -> dict[str, Any]:
    bug, pack = offer.as_bug(attempt), PAGE_COMPILER / offer.pack_of(chapter.slug)
    name = f"{chapter.slug}, {attempt.name}"
    return {"pack": str(pack), "name": name, "bug": bug, "repair": bug["repair"]}


def problem_of(run: dict[str, Any], result: dict[str, Any]) -> str:
    if hung := [test["name"] for test in result["tests"] if test["how"] == "hung"]:
        return f"{hung[0]} runs into the time limit; limit its loop with base::LoopLimit"
    if "bug" not in run:
        if odd := [r for r in result.get("runs", []) if r.get("lines") != r.get("expected")]:
            return f"the run {odd[0]['run']} differs from its recording: {odd[0]['lines']}"
        return "" if result["passed"] else "the unedited code does not pass"
    if run.get("isRepair"):
        return "" if result["passed"] else "the repair does not pass"
    if "repair" in run:
        return "" if result.get("leading") else "the attempt fails no run and no test"
    test = run["bug"]["test"]
    if not result["isCaught"]:
        return f"the deliberate bug does not fail {test}"
    if not result["leading"]["sentence"]:
        return f"{test} does not say what the deliberate bug broke; add a sentence with <<"
    return ""
