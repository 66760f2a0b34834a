"""The check `scenes`: the committed traces and transcripts are what the code prints today.

Pages are drawn from the files in diagrams/traces without running anything. This check is what ties
those files to the code. It does the same for the interactive figures in diagrams/recordings.
It also fails if a node's card in the animated cluster contradicts a line of the scene.
"""

from itertools import zip_longest
from pathlib import Path

from book.checks.outcome import Context, Outcome
from book.common import process
from book.common.paths import RECORDINGS, ROOT, SCENES, in_repository
from book.common.refusal import Refusal
from book.cpp.stage_trees import stage_tree
from book.scenes import cards, drawing, pictures, scenario_files
from weave.files import write_if_changed

RUNS = 3
RECORDED_BY_TLC = {"trace_steps"}  # the check `traces` compares these recordings
RECORDED_BY_BENCH = {"put_flames", "put_scaling"}  # by ./book bench profile --save
TRANSCRIPTS = ROOT / "diagrams" / "scenes"
FIGURES = ROOT / RECORDINGS
REMEDY = "if the new output is correct, run ./book test --only scenes --rewrite"


def check(context: Context) -> Outcome:
    """Runs every scene three times and compares the result with the committed files."""
    tree = stage_tree()
    programs = pictures.build_programs(tree, strict=True)
    traces: dict[str, str] = {}
    problems: dict[str, str] = {}
    for name in pictures.names(tree):
        try:
            traces[name] = _trace(programs, name, context.rewrite)
        except Refusal as error:
            problems[name] = str(error)
    with_transcript = pictures.scene_names(tree)
    for name, scene in drawing.scenes(traces).items():
        if isinstance(scene, drawing.PictureError):
            problems[name] = str(scene)
            continue
        golden = {TRANSCRIPTS / f"{name}.txt": scene.transcript} if name in with_transcript else {}
        golden[SCENES / f"{name}.json"] = traces[name]
        found = [difference(file, text, context.rewrite) for file, text in golden.items()]
        found += cards.contradictions(traces[name])
        problems[name] = next(filter(None, found), "")
    problems |= check_orphans(SCENES, set(problems), context.rewrite)
    problems |= _figures(programs, pictures.figure_names(tree), context.rewrite)
    log = [f"FAILED {name}: {why}" if why else f"ok {name}" for name, why in problems.items()]
    failed = sum(map(bool, problems.values()))
    return Outcome(len(problems) - failed, failed, "\n".join(log))


def _figures(programs: Path, names: list[str], rewrite: bool) -> dict[str, str]:
    """Returns for each interactive figure what is wrong with its recording, or an empty text."""
    problems = check_orphans(FIGURES, set(names) | RECORDED_BY_TLC | RECORDED_BY_BENCH, rewrite)
    for name in names:
        try:
            recording = _trace(programs, name, rewrite)
            problems[name] = difference(FIGURES / f"{name}.json", recording, rewrite)
        except Refusal as error:
            problems[name] = str(error)
    return problems


def _trace(programs: Path, name: str, rewrite: bool) -> str:
    """Returns the trace of a scene, which must be the same in every run."""
    if rewrite and name in scenario_files.names():
        file = scenario_files.FOLDER / f"{name}.txt"
        process.run([programs / scenario_files.PLAYER, "--rewrite", file])
    traces = {pictures.run(programs, name) for _ in range(RUNS)}
    if len(traces) > 1:
        raise Refusal(
            f"{RUNS} runs gave {len(traces)} different traces: the scene is not deterministic"
        )
    return traces.pop()


def difference(golden: Path, text: str, rewrite: bool, remedy: str = REMEDY) -> str:
    """Describes the first line in which a golden file differs from `text`; empty if none does."""
    if rewrite:
        write_if_changed(golden, text)
    if not golden.exists():
        return f"{in_repository(golden)} is missing; {remedy}"
    committed = golden.read_text(encoding="utf-8")
    pairs = zip_longest(committed.splitlines(True), text.splitlines(True), fillvalue="")
    for number, (old, new) in enumerate(pairs, 1):
        if old != new:
            return (
                f"{in_repository(golden)}:{number}: committed `{old.strip()}`, "
                f"the run prints `{new.strip()}`; {remedy}"
            )
    return ""


def check_orphans(folder: Path, names: set[str], rewrite: bool) -> dict[str, str]:
    """Reports the traces that belong to no scene, or deletes them if `rewrite` is set."""
    found = {}
    for file in sorted(folder.glob("*.json")):
        if file.stem in names:
            continue
        if rewrite:
            file.unlink()
        else:
            found[file.stem] = f"{in_repository(file)} belongs to no scene; delete it"
    return found
