"""`./book scenario` and `./book scene`: run a scenario file or a page's scene in the terminal."""

import tempfile
from pathlib import Path

from book.common import process, terminal
from book.common.paths import shown, typed
from book.common.refusal import Refusal
from book.cpp.stage_trees import stage_tree
from book.scenes import broken, drawing, invisible, pictures, scenario_files
from weave.errors import did_you_mean


def play_scenario(file: Path, trace: Path | None, svg: Path | None, rewrite: bool) -> int:
    """Runs a scenario file. Returns 0 if the output matches the file's expected output."""
    if not file.is_file():
        raise Refusal(
            f"there is no file {file}", f"see the examples in {shown(scenario_files.FOLDER)}"
        )
    bug = broken.number_in(file.read_text(encoding="utf-8", errors="replace"))
    suffix = f", with bug {bug} of the playground" if bug else ""
    with terminal.step_before_output()(f"Building the scenario runner{suffix}") as step:
        if bug:
            program = broken.build_player(on_progress=step.at)
        else:
            program = scenario_files.build_player(on_progress=step.at)
    options: list[str | Path] = ["--rewrite"] if rewrite else []
    with tempfile.TemporaryDirectory(prefix="book-") as scratch:
        if svg and not trace:
            trace = Path(scratch) / "trace.json"
        if trace:
            options += ["--trace", trace]
        name = f"./{file}" if str(file).startswith("-") else str(file)  # or it would be an option
        code = _play(program, [*options, name], bug)
        if svg and code:
            terminal.line(f"No diagram was written, because {file} did not run to its end.")
        elif svg and trace:
            _save(_draw(trace.name, trace.read_text(encoding="utf-8")), svg)
    return code


def show_scene(name: str, svg: Path | None) -> None:
    """Builds and runs a scene's program, and prints its events."""
    tree = stage_tree()
    names = pictures.names(tree)
    if name not in names:
        raise Refusal(
            f"there is no scene {name}",
            did_you_mean(name, names, "the scenes are in diagrams/scenes and diagrams/scenarios"),
        )
    with terminal.step_before_output()("Building the scene programs") as step:
        programs = pictures.build_programs(tree, step.at, only=[name])
    picture = _draw(name, pictures.run(programs, name))
    print(picture.transcript, end="")
    if name in scenario_files.names():
        file = scenario_files.FOLDER / f"{name}.txt"
        terminal.line(f"\nTo run the scenario: ./book scenario {typed(file)}", "dim")
    if svg:
        _save(picture, svg)


def _play(program: Path, arguments: list[str | Path], bug: int) -> int:
    done = process.run(
        [program, *arguments],
        env={"PLANTED": str(bug)},
        timeout=scenario_files.TIMEOUT_SECONDS,
        on_line=lambda text: print(text, flush=True),
    )
    if done.timed_out:
        raise Refusal(scenario_files.error_message(done))
    if done.code:
        for note in invisible.notes(Path(arguments[-1]), done.output):
            terminal.line(note)
    return done.code


def _draw(name: str, trace: str) -> drawing.Scene:
    try:
        return drawing.scene(name, trace)
    except drawing.PictureError as error:
        raise Refusal(str(error)) from None


def _save(picture: drawing.Scene, svg: Path) -> None:
    svg.write_text(picture.standalone(), encoding="utf-8")
    terminal.line(f"Wrote the diagram to {shown(svg)}.")
