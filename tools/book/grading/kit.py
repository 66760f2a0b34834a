"""Writes the parts of a handout with which students run the grader's checks on their own machines.

Beside each exercise, given/ has the grader's build tree without the sources, and the build
commands. At the top, .judge/ has the grader's scripts, which at_home.py runs."""

import json
import platform
import re
import shlex
import shutil
from collections.abc import Callable
from dataclasses import asdict
from functools import partial
from pathlib import Path
from typing import Any

from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.cpp import headers
from book.exercises import checker, judge, scripts, workspace
from book.exercises.build_tree import SOURCE, BuildTree
from book.exercises.model import Exercise
from book.grading import cross, prepared, symbols
from book.grading.at_home import BUILD, MACHINES, MANIFEST, MODULE, MUTANTS_DIR, SYSTEM_LIBRARY
from book.grading.handed_in import GIVEN
from book.grading.prepared import Paper, Prepared
from book.scenes import scenario_files
from book.setup import gcc, toolchain
from weave.digests import digest

GRADER_DIR = ".judge"
ENTRY_POINTS = ("tools/book/grading/at_home.py", "tools/book/grading/launcher.py")
FORCED_INCLUDES_DIR = "before"  # the folder for the headers that `-include` adds to a source
INCLUDED = re.compile(r'^#include "(.+\.cpp)"', re.MULTILINE)
CONTAINER = ".devcontainer/devcontainer.json"
PLATFORMS = {"x86_64": "linux/amd64", "aarch64": "linux/arm64"}  # Docker's names


def write_grader(staging: Path, has_scripts: bool = False) -> None:
    """Copies the grader's scripts and the modules that they import. The exercises at the prompt
    also need their checker and the server."""
    pending, seen = [*(ROOT / name for name in ENTRY_POINTS), checker.SCRIPT], set()
    if has_scripts:
        pending.append(scripts.WORKER)
        for suffix in (".wasm", ".licenses.txt"):
            _copy(scripts.module().with_suffix(suffix), (staging / MODULE).with_suffix(suffix))
    while pending:
        if (script := pending.pop()) not in seen and script.is_file():
            seen.add(script)
            pending += _imported(script)
    texts = {str(path.relative_to(ROOT)): path.read_text("utf-8") for path in seen}
    texts[toolchain.SCRIPT.name] = toolchain.SCRIPT.read_text("utf-8")
    workspace.write(staging / GRADER_DIR, texts | {"package.json": '{"type": "module"}\n'})


def _imported(script: Path) -> list[Path]:
    """Returns the candidate paths of a script's imports. Some of the paths do not exist."""
    text = script.read_text("utf-8")
    if script.suffix != ".py":
        return [(script.parent / name).resolve() for name in re.findall(r'from "(\..+?)"', text)]
    found = re.findall(r"^from ((?:book|weave)[\w.]*) import (.+)", text, re.MULTILINE)
    modules = [f"{package}{name}" for package, names in found for name in ("", *_dotted(names))]
    return [ROOT / "tools" / f"{module.replace('.', '/')}.py" for module in modules]


def _dotted(names: str) -> list[str]:
    return [f".{name}" for name in names.split(", ")]


def write(exercise: Exercise, folder: Path) -> None:
    """Writes given/ into an exercise's folder."""
    request, given = judge.question_of(exercise), folder / GIVEN
    manifest: dict[str, Any] = {"question": request, "files": list(workspace.starter(exercise))}
    given.mkdir(parents=True)
    if "exercise" in request:
        request["exercise"].pop("why", "")
    if exercise.task:
        request["exercise"].pop("files")
    elif (prepared_paper := prepared.prepare(Paper(exercise))) is None:
        _hash_answer(exercise, request["exercise"], "says")
    elif exercise.kind == "compose":
        _program(exercise, platform.machine(), given)
        manifest["program"] = prepared.PROGRAM
        manifest["machines"] = _machines(exercise, given, partial(_program, exercise))
    else:
        request["names"] = {old: new for old, new in request["names"].items() if old[0] != "/"}
        if request["exercise"]["invariant"]:
            _hash_answer(exercise, request["exercise"], "invariant")
        manifest |= _tree(prepared_paper, given)
        flags = ["-std=c++23", "-Icode", f"-I{GIVEN}/code"]  # for editors
        workspace.write(folder, {"compile_flags.txt": "\n".join(flags) + "\n"})
    workspace.write(given, {MANIFEST: json.dumps(manifest)})


def compiles_at_home(exercise: Exercise) -> bool:
    """Returns whether ./check needs a compiler for the exercise."""
    return exercise.kind in ("fill", "hunt", "kill")


def links_other_libraries(staging: Path) -> bool:
    """Returns whether ./check links a library of the system besides GoogleTest."""
    steps = (step for each in _manifests(staging) for step in each.get("steps", []))
    found = (SYSTEM_LIBRARY.match(word) for step in steps for word in step)
    return any(each and not each[1].startswith(("libgtest", "libgmock")) for each in found)


def _manifests(staging: Path) -> list[dict[str, Any]]:
    return [json.loads(p.read_text("utf-8")) for p in staging.glob(f"*/*/{GIVEN}/{MANIFEST}")]


def pin_container(staging: Path) -> None:
    """If an exercise is compiled only for this machine, the container must emulate this machine."""
    native = platform.machine()
    if native not in MACHINES or all(m.get("machines") != [native] for m in _manifests(staging)):
        return
    settings = json.loads((staging / CONTAINER).read_text("utf-8"))
    settings["runArgs"] = [f"--platform={PLATFORMS[native]}"]
    workspace.write(staging, {CONTAINER: json.dumps(settings, indent=2, ensure_ascii=False) + "\n"})
    (other,) = MACHINES.keys() - {native}
    remedy = " To avoid that, run sudo sh tools/toolchain.sh clang cross, and hand out again."
    terminal.warn(
        f"The handout is not compiled for {MACHINES[other]}. Students with such a machine must "
        f"open it in its dev container, where Docker emulates {MACHINES[native]} slowly."
        + ("" if cross.other_machine() else remedy)
    )


def _machines(exercise: Exercise, given: Path, build: Callable[[str, Path], None]) -> list[str]:
    """Calls `build` to cross-compile for the other architecture, if this machine can. Returns the
    architectures for which given/ now has files."""
    native = platform.machine()
    if not (other := cross.other_machine()):
        return [native]
    try:
        build(other, given / other)
    except Refusal as refusal:
        terminal.warn(f"{exercise.id}: {refusal}")
        shutil.rmtree(given / other, ignore_errors=True)
        return [native]
    return [native, other]


def _program(exercise: Exercise, machine: str, out: Path) -> None:
    """Writes the program that plays a scenario. It runs on a machine without the book's GCC."""
    tree = BuildTree(exercise)
    with tree.locked():
        if exercise.expects:
            native = scenario_files.build_player(exercise.stage)
        else:
            native = tree.own("judge.cpp")
        commands = _ninja_commands(native.parent, native.name)
        commands = [[_relative(word, native.parent) for word in words] for words in commands]
        if machine != platform.machine():
            cross.build_program(machine, commands, native.parent, out / prepared.PROGRAM)
            return
        link = [*cross.portable(commands[-1]), *gcc.compile_flags(commands[-1][0]), *gcc.STATIC]
        link[link.index("-o") + 1] = str(out.resolve() / prepared.PROGRAM)
        if not (done := process.run(link, cwd=native.parent, timeout=600)).ok:
            raise Refusal(f"the program of {exercise.id} cannot be linked:\n{done.tail(8)}")


def _cross_objects(
    prepared_paper: Prepared, commands: list[list[str]], given: Path, machine: str, out: Path
) -> None:
    """Compiles exactly the objects that given/ has, so that no further code is handed out."""
    folders = {"": Path()}
    folders |= {
        each.name: Path(MUTANTS_DIR, str(at))
        for at, each in enumerate(prepared_paper.paper.target_mutants)
    }
    for name, folder in folders.items():
        shipped = [c for c in commands if (given / folder / BUILD / cross.output_of(c)).exists()]
        cross.compile_objects(
            machine, shipped, prepared_paper.tree(name) / BUILD, out / folder / BUILD
        )


def _hash_answer(exercise: Exercise, request: dict[str, Any], answer: str) -> None:
    """Replaces an answer with a salted hash, which the checker can compare but students cannot
    read."""
    request["salt"] = digest(exercise.id, *workspace.starter(exercise).values())
    hidden = {answer: request[answer], "salt": request["salt"]}
    request[answer] = checker.send_request({"way": "hide", "exercise": hidden}).text()


def _tree(prepared_paper: Prepared, given: Path) -> dict[str, Any]:
    """Copies the build tree, and returns its part of the manifest. Sources that include GoogleTest
    are compiled on the student's machine, which may have another version of that library."""
    tree, exercise = prepared_paper.tree(), prepared_paper.paper.exercise
    steps, wanted = [], {str(path.relative_to(tree)) for path in (tree / "code").rglob("*.hpp")}
    precompiled = []
    for words in _commands(prepared_paper, given):
        output = words[words.index("-o") + 1] if "-c" in words else ""
        if output in prepared_paper.rebuilt or any(word.endswith("tests.hpp") for word in words):
            wanted |= _sources(tree, words[-1])
        elif output:
            wanted.add(f"{BUILD}/{output}")
            precompiled.append(words)
            continue
        steps.append(words)
    wanted -= {*workspace.starter(exercise), *[SOURCE] * (exercise.kind == "kill")}
    mutants = [mutant.name for mutant in prepared_paper.paper.target_mutants]
    for path in wanted:
        _copy(tree / path, given / path)
        for number, name in enumerate(mutants):
            if (other := prepared_paper.tree(name) / path).read_bytes() != (
                tree / path
            ).read_bytes():
                _copy(other, given / MUTANTS_DIR / str(number) / path)
    exempt = symbols.needed_exemptions(
        prepared_paper.solution_symbols, prepared_paper.others, bool(mutants)
    )
    return {
        "machines": _machines(
            exercise, given, partial(_cross_objects, prepared_paper, precompiled, given)
        ),
        "steps": steps,
        "rebuilt": prepared_paper.rebuilt,
        "target": prepared_paper.target,
        "tests": prepared_paper.tests,
        "wrong": mutants,
        "right": {kind: sorted(names) for kind, names in asdict(exempt).items()},
        "others": sorted(prepared_paper.others),
    }


def _commands(prepared_paper: Prepared, given: Path) -> list[list[str]]:
    """Returns the commands that build the program, with paths relative to the tree."""
    # A char is signed on x86-64 and unsigned on arm64. The flag selects the grader's signedness.
    char = "-funsigned-char" if platform.machine() == "aarch64" else "-fsigned-char"
    commands = _ninja_commands(prepared_paper.tree() / BUILD, prepared_paper.target)
    return [
        [tool, *[char] * ("-c" in words), *(_moved(word, prepared_paper, given) for word in words)]
        for tool, *words in map(gcc.without_flags, commands)
    ]


def _ninja_commands(build_dir: Path, target: str) -> list[list[str]]:
    """Returns the commands of the compiler and of ar that build `target`, in order."""
    done = process.run(["ninja", "-C", build_dir, "-t", "commands", target])
    if not done.ok:
        raise Refusal(f"ninja does not know {target}:\n{done.tail(3)}", "delete build/grading")
    found = []
    for line in done.output.splitlines():
        for words in map(shlex.split, line.split(" && ")):
            words = words[Path(words[0]).name == "ccache" :]
            if "qcs" in words:
                found.append(["ar", *words[1:]])
            elif "-o" in words:
                found.append([Path(words[0]).name, *words[1:]])
    return found


def _moved(word: str, prepared_paper: Prepared, given: Path) -> str:
    if Path(word).is_relative_to(headers.CACHE_DIR):
        _copy(Path(word), given / FORCED_INCLUDES_DIR / Path(word).name)
        return f"../{FORCED_INCLUDES_DIR}/{Path(word).name}"
    return _relative(word, prepared_paper.mount_path / BUILD)


def _relative(word: str, build_dir: Path) -> str:
    """Rewrites the paths in a word for a command that runs in `build_dir`."""
    return word.replace(f"{build_dir}/", "").replace(str(build_dir.parent), "..")


def _sources(tree: Path, named: str) -> set[str]:
    """Returns the source that a command names and, for a unity file, the sources it includes."""
    source = (tree / BUILD / named).resolve()
    parts = INCLUDED.findall(source.read_text("utf-8")) if source.suffix == ".cxx" else []
    found = [source, *((tree / "code" / part).resolve() for part in parts)]
    return {str(path.relative_to(tree.resolve())) for path in found}


def _copy(source: Path, copy: Path) -> None:
    copy.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, copy)
