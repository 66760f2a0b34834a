"""Plays a chapter's story with the real code and with each attempt, and returns the recording."""

import json
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from book.common.refusal import Refusal
from book.scenes import story_program
from book.scenes.story_program import Played
from weave.pages.attempts import Attempt
from weave.pages.stories import record_name

Plays = dict[tuple[str, str], Played]  # by the run and the attempt, either of which may be empty


def record(
    source: Path, tree: Mapping[str, str], where: Path, attempts: Sequence[Attempt] = ()
) -> str:
    """Builds the story in `where`. Raises Refusal if a run contradicts the story or an attempt."""
    story = source.read_text(encoding="utf-8")
    code = story_program.instrumented(story_program.needed_files(tree, story), story, attempts)
    story_program.build(source, code, where)
    tests = {"": "-Example.*"} | story_program.runs(story)
    plays: Plays = {}

    def play(run: str, attempt: str = "", active: str = "", harm: str | None = None) -> None:
        if run not in tests:
            raise Refusal(f"{source.name} has no run {run}", f"correct the attempt {attempt}")
        played = plays[run, attempt] = story_program.play(where, tests[run], active)
        if problem := _problem(played, harm, plays[run, ""]):
            details = "\n".join([*played.lines, *played.failures])
            what = f"{source.name}: {run or 'the example'} with {attempt or 'the real code'}"
            raise Refusal(f"{what} {problem}:\n{details}", "correct the example or the code")

    for run in tests:
        play(run)
    for attempt in attempts:
        for run in (*attempt.passes, *attempt.harms):
            play(run, attempt.name, attempt.active, attempt.harms.get(run))
    return _recording(plays)


def _problem(played: Played, harm: str | None, real: Played) -> str:
    if harm is None:
        return "" if played.passed else "fails"
    if played.passed:
        return "meets all its expectations"
    if any(harm in line for line in real.lines):
        return f"shows no harm, because the real code also prints `{harm}`"
    return "" if any(harm in line for line in played.lines) else f"does not print `{harm}`"


def _recording(plays: Plays) -> str:
    """Returns JSON with one line for each record, so that a diff names what has changed."""
    pictures: dict[str, Any] = {}
    values: dict[str, Any] = {}
    outputs = {record_name(*key): {"lines": one.lines} for key, one in plays.items() if key[0]}
    for (_, attempt), played in plays.items():
        for kind, text in (record for record in played.records if record[0] != "FAILURE"):
            name, first, *case = json.loads(text, object_hook=_without_defaults)
            name = record_name(name, attempt)
            if kind == "VALUES":
                values.setdefault(name, {"line": first, "cases": []})["cases"].append(case)
            elif pictures.setdefault(name, first) is not first:
                raise Refusal(f"the example draws {name} twice", "give each diagram its own name")

    def table(records: dict[str, Any]) -> str:
        rows = (json.dumps({k: v}, ensure_ascii=False)[1:-1] for k, v in records.items())
        return "{\n" + ",\n".join(rows) + "\n}"

    rest = f', "outputs": {table(outputs)}' if outputs else ""
    return f'{{"pictures": {table(pictures)}, "values": {table(values)}{rest}}}\n'


def _without_defaults(table: dict[str, Any]) -> dict[str, Any]:
    return {k: v for k, v in table.items() if v is not False and v not in (None, "", [])}
