"""The verdict on a reader's files. The pages' own scripts give it; here the programs that they ask
for are built.

The tests are always the repository's own, never the copy that lies in the reader's workspace.
"""

from __future__ import annotations

from pathlib import Path

from book.common import process
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.cpp import cmake
from book.exercises import backtrace, page, scripts, step_check, steps, workspace
from book.exercises.build_tree import BuildTree, ReadersTree, Recipe
from book.exercises.checker import Builder as Builder
from book.exercises.checker import Message as Message
from book.exercises.checker import Verdict as Verdict
from book.exercises.checker import send_request
from book.exercises.model import SCENARIO, Edit, Exercise
from book.scenes import scenario_files

LIMIT = 20.0  # seconds for an exercise's own program


def judge(
    exercise: Exercise,
    files: dict[str, str],
    where: Path | None = None,
    test: str | None = None,
    mutants: tuple[Edit, ...] | None = None,
    only: str = "",
    build: Builder | None = None,
    tree: BuildTree | None = None,
) -> Verdict:
    """The verdict on the reader's files. `where` is the directory they are told about; `test` and
    `mutants` stand in for the exercise's own, when a teacher brings hidden ones. With `only`, tests
    whose names match it are run on the right node, and nothing else is judged. `build` makes the
    programs; without it, they are built in `tree`, by default the stage's."""
    if only and (exercise.kind in ("predict", "compose", "step") or exercise.plays):
        raise Refusal(f"{exercise.id} has no tests to filter", "omit --filter")
    if exercise.step:
        return step_check.judge(exercise, files[steps.SOURCE], where)
    if exercise.kind == "predict":
        return send_request(question_of(exercise) | {"files": files})
    if exercise.task:
        module = str(scripts.module())
        return send_request(question_of(exercise) | {"files": files, "module": module})
    if exercise.kind == "compose":
        return _composed(exercise, files, test, build, tree)
    tree = tree or BuildTree(exercise)
    if exercise.kind == "kill":
        wrong = exercise.mutants if mutants is None else mutants
        wrong = () if only else wrong
        source, name = files["answer.cpp"], "answer.cpp"
        return _coded(tree, files, where, source, name, {}, wrong, only=only, build=build)
    own = exercise.text("test.cpp") if test is None and not exercise.plays else test or ""
    return _coded(tree, files, where, own, "test.cpp", files, (), only=only, build=build)


def survivors(exercise: Exercise) -> list[str]:
    """The exercise's mutants that its test, or its scenario, does not kill."""
    source = "" if exercise.plays else exercise.text("test.cpp")
    tree = BuildTree(exercise)
    verdict = _coded(tree, {}, None, source, "test.cpp", {}, exercise.mutants, way="survivors")
    return [text for text in verdict.lines if not text.startswith("✓")]


def run_tests(build: Builder, names: dict[str, str], only: str, max_hung: int) -> Verdict:
    """The verdict on the tests of a program that somebody else builds, those whose names match."""
    tests = {"runs": "tests", "wrong": [], "invariant": "", "only": only, "maxHung": max_hung}
    return send_request({"way": "code", "files": {}, "names": names, "exercise": tests}, build)


def _composed(
    exercise: Exercise,
    files: dict[str, str],
    source: str | None,
    build: Builder | None,
    chosen: BuildTree | None,
) -> Verdict:
    if exercise.expects and source is None:
        question = question_of(exercise) | {"files": files}
        if chosen and not build:
            with chosen.locked():
                answer = built("", chosen.player())
                return send_request(question, lambda _: answer)
        player = build or (lambda _: built("", scenario_files.build_player(exercise.stage)))
        return send_request(question, player)
    if build:
        return send_request({"way": "perform", "files": files}, build)
    tree = chosen or BuildTree(exercise)

    def program(_: str) -> Message:
        return built("", tree.own("judge.cpp") if source is None else _hidden(tree, source))

    with tree.locked():
        return send_request({"way": "perform", "files": files}, program)


def _hidden(tree: BuildTree, source: str) -> Path:
    done, program = tree.build(Recipe(source))
    if not done.ok:
        raise Refusal(
            f"the hidden judge.cpp does not compile:\n{cmake.error_excerpt(done.output)}",
            "fix the reported errors",
        )
    return program


def _coded(
    tree: BuildTree,
    files: dict[str, str],
    where: Path | None,
    source: str,
    name: str,
    over: dict[str, str],
    wrong: tuple[Edit, ...],
    way: str = "code",
    only: str = "",
    build: Builder | None = None,
) -> Verdict:
    """`source` is what the program is tested by, called `name`; without one it plays a scenario."""
    exercise, mutants = tree.exercise, {mutant.name: mutant for mutant in wrong}
    plays = "" if source else scenario_files.PLAYER

    def program(mutant: str) -> Message:
        laid = over | (changed(exercise, mutants[mutant]) if mutant else {})
        done, place = tree.build(Recipe(source, laid, plays))
        if done.timed_out:
            return {"said": "", "program": None, "late": 30}
        edited = list(files) if isinstance(tree, ReadersTree) else []
        return built(done.output, place if done.ok else None) | {"edited": edited}

    told = _told(exercise, bool(plays), wrong, only, strict=build is not None)
    question = {"way": way, "files": files, "names": tree.names(name, where), "exercise": told}
    if build:
        return send_request(question, build)
    with tree.locked():
        return send_request(question, program)


def _told(
    exercise: Exercise, plays: bool, wrong: tuple[Edit, ...], only: str, strict: bool
) -> Message:
    """What code.js has to know of an exercise in C++."""
    return {
        "runs": "scenario" if plays else "tests",
        "wrong": [mutant.name for mutant in wrong],
        "invariant": "" if only else exercise.accepted_invariants,
        "only": only,
        "scenario": exercise.text(SCENARIO) if plays else "",
        "strict": strict,
        "starter": workspace.starter(exercise),
    }


def question_of(exercise: Exercise) -> Message:
    """What whoever gives marks asks the script, but for the files."""
    if exercise.kind == "predict" or exercise.expects:
        return {"way": exercise.kind, "exercise": page.data(exercise)}
    if exercise.task:
        return {"way": "replay", "exercise": page.data(exercise)}
    if exercise.kind == "compose":
        return {"way": "perform"}
    kills = exercise.kind == "kill"
    told = _told(exercise, exercise.plays, exercise.mutants if kills else (), "", strict=True)
    names = BuildTree(exercise).names("answer.cpp" if kills else "test.cpp", None)
    return {"way": "code", "names": names, "exercise": told}


def changed(exercise: Exercise, mutant: Edit) -> dict[str, str]:
    where = f"{exercise.toml}: [[mutant]] {mutant.name}"
    return {mutant.file: mutant.apply(workspace.tree(exercise.stage), where)}


def built(said: str, program: Path | None) -> Message:
    """What the script is told of a build. The program will say where it falls."""
    return {
        "said": said,
        "program": str(program) if program else None,
        "preload": backtrace.library(),
    }


def run_program(exercise: Exercise) -> str:
    """What the program of a prediction prints, or the scenario if the nodes say what is in it."""
    if exercise.plays:
        player = scenario_files.build_player(exercise.stage)
        ran = process.run([player, "--quiet", SCENARIO], cwd=exercise.path, timeout=LIMIT)
        if not ran.ok:
            raise Refusal(
                f"{in_repository(exercise.path)}/{scenario_files.error_message(ran)}",
                "fix the exercise",
            )
        return exercise.text(SCENARIO)
    tree = BuildTree(exercise)
    with tree.locked():
        ran = process.run([tree.own("program.cpp")], timeout=LIMIT, errors_too=False)
    if not ran.ok:
        why = "did not finish" if ran.timed_out else f"ended with exit code {ran.code}"
        raise Refusal(f"{in_repository(exercise.path)}/program.cpp {why}", "fix the exercise")
    return ran.output
