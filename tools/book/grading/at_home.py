"""`./check CHAPTER/EXERCISE` in a handout: runs the grader's checks, without its sandbox.

kit.py writes the files that this module reads. The module imports nothing that needs the book's
sources."""

import hashlib
import json
import platform
import re
import shutil
import sys
import tempfile
import time
from pathlib import Path
from typing import Any

from book.common import process
from book.common.refusal import Refusal
from book.exercises import checker
from book.grading import handed_in, symbols, watching
from book.grading.invalid_submission import REFUSED, InvalidSubmission
from book.setup import gcc

MANIFEST = "exercise.json"
MODULE = ".judge/raftetcd.wasm"  # the server, for the exercises at the prompt
BUILD = "sealed"  # the folder in which commands run
MUTANTS_DIR = "wrong"  # has a folder for each mutant, with the files that differ
TEST = "exercise/exercise.cpp"
PORTABLE_COMPILER = "clang++-19"  # every supported system has it
INSTALL_HINT = "README.md lists the packages to install"
USE_CONTAINER = "open this folder in its container or as a codespace; see README.md"
# The architectures of students' laptops, and their usual names. given/ has the files for the
# teacher's architecture. The files that differ for the other architecture are in a subfolder with
# that architecture's name.
MACHINES = {"x86_64": "x86-64", "aarch64": "arm64"}
SYSTEM_LIBRARY = re.compile(r"/usr/lib/\w+-linux-gnu/(lib[^/]+)$")


class Programs:
    """Builds programs from a student's files and given/. `cache_dir` caches compiled objects."""

    def __init__(self, given: Path, files: dict[str, str], scratch: Path, cache_dir: Path) -> None:
        self.given, self.files, self.scratch, self.cache_dir = given, files, scratch, cache_dir
        self.manifest: dict[str, Any] = json.loads((given / MANIFEST).read_text("utf-8"))
        self.count = 0
        self.machine = platform.machine()

    def program(self, mutant: str) -> checker.Message:
        """Builds the program that the checker requests, with `mutant` if one is named."""
        if platform.system() != "Linux" or self.machine not in self.manifest["machines"]:
            names = " and ".join(MACHINES.get(name, name) for name in self.manifest["machines"])
            raise Refusal(f"this exercise is precompiled for Linux on {names}", USE_CONTAINER)
        self.count += 1
        tree = self._tree(mutant)
        if "program" in self.manifest:
            return self._with_launcher("", tree / self.manifest["program"])
        cwd = tree / BUILD
        build_output = ""
        for argv in map(_for_this_system, self.manifest["steps"]):
            done = self._compile(argv, cwd) if "-c" in argv else _run(argv, cwd)
            build_output += done.output
            if not done.ok:
                return {"said": build_output, "program": None}
        if not mutant:
            student_symbols = symbols.read(cwd / path for path in self.manifest["rebuilt"])
            exempt = symbols.Symbols(**{k: frozenset(v) for k, v in self.manifest["right"].items()})
            symbols.reject_forbidden(
                student_symbols,
                exempt,
                frozenset(self.manifest["others"]),
                bool(self.manifest["wrong"]),
            )
        return self._with_launcher(build_output, cwd / self.manifest["target"])

    def _tree(self, mutant: str) -> Path:
        tree = self.scratch / f"tree{self.count}"
        shutil.copytree(self.given, tree, ignore=shutil.ignore_patterns(MUTANTS_DIR, *MACHINES))
        layers = [Path(), Path(self.machine)]
        if mutant:
            layers += [
                layer / MUTANTS_DIR / str(self.manifest["wrong"].index(mutant)) for layer in layers
            ]
        for layer in (self.given / layer for layer in layers[1:]):
            if layer.is_dir():
                shutil.copytree(
                    layer, tree, ignore=shutil.ignore_patterns(MUTANTS_DIR), dirs_exist_ok=True
                )
        for path, text in self.files.items():
            file = tree / (TEST if path == "answer.cpp" else path)
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, encoding="utf-8")
        return tree

    def _compile(self, words: list[str], build_dir: Path) -> process.Done:
        """Compiles one source, or reuses the object of an earlier check with the same inputs."""
        name = words[words.index("-o") + 1]
        suffixes = (".hpp", ".cpp") if name in self.manifest["rebuilt"] else (".hpp",)
        inputs = sorted(path for path in build_dir.parent.rglob("*.?pp") if path.suffix in suffixes)
        texts = [path.read_bytes() for path in inputs] + [(self.given / MANIFEST).read_bytes()]
        cache_file = (
            self.cache_dir / hashlib.sha256(repr((self.machine, words, texts)).encode()).hexdigest()
        )
        (build_dir / name).parent.mkdir(parents=True, exist_ok=True)
        if cache_file.exists():
            shutil.copyfile(cache_file, build_dir / name)
            return process.Done(0, "", 0.0)
        if (done := _run(words, build_dir)).ok:
            self.cache_dir.mkdir(parents=True, exist_ok=True)
            Path(shutil.copyfile(build_dir / name, cache_file.with_suffix(".tmp"))).replace(
                cache_file
            )
        return done

    def _with_launcher(self, build_output: str, program: Path) -> checker.Message:
        program.chmod(0o755)  # an archive may have lost the permission
        start = watching.write_launcher(
            self.scratch / f"start{self.count}",
            sealed=["env"],
            open=["env"],
            program=str(program),
            tests=self.manifest.get("tests", []),
            until=time.monotonic() + watching.MAX_SECONDS,
            user=None,
        )
        return {"said": build_output, "program": str(start), "watched": str(program)}


def _for_this_system(words: list[str]) -> list[str]:
    """Adapts a command to this system's library folders, compiler and linkers."""
    if "++" in words[0] and not shutil.which(words[0]):
        words = [PORTABLE_COMPILER, *words[1:]]
    linkers = [word.removeprefix("--ld-path=") for word in words if word.startswith("--ld-path=")]
    if not all(map(shutil.which, linkers)):
        words = [word for word in words if not word.startswith(("--ld-path=", "-Wl,--threads="))]
    if "++" in words[0]:
        flags = gcc.compile_flags(words[0]) if "-c" in words else gcc.link_flags(words[0])
        words = [words[0], *flags, *words[1:]]
    return [_library(words[0], word) for word in words]


def _library(compiler: str, word: str) -> str:
    if not (library := SYSTEM_LIBRARY.match(word)):
        return word
    found = _run([compiler, f"-print-file-name={library[1]}"], Path()).output.strip()
    if not Path(found).is_absolute():
        raise Refusal(f"{library[1]} is not installed", INSTALL_HINT)
    return found


def _run(words: list[str], build_dir: Path) -> process.Done:
    if not shutil.which(words[0]):
        raise Refusal(f"{words[0]} is not installed", INSTALL_HINT)
    for word in words:
        if word.startswith("/usr/") and not Path(word).exists():
            raise Refusal(f"{word} is not installed", INSTALL_HINT)
    env = watching.NO_ASSEMBLY if "-c" in words else {}
    return process.run(words, cwd=build_dir, env=env, timeout=watching.MAX_SECONDS)


def check(sheet: Path, name: str) -> tuple[bool, str]:
    """Returns whether the answer passes, and the feedback that the grader would give."""
    given = sheet / name / handed_in.GIVEN
    manifest = json.loads((given / MANIFEST).read_text("utf-8"))
    try:
        files = handed_in.files(sheet, name, manifest["files"])
        with tempfile.TemporaryDirectory(prefix="check-") as scratch:
            programs = Programs(given, files, Path(scratch), sheet / "build")
            request = manifest["question"] | {"files": files, "module": str(sheet / MODULE)}
            result = checker.send_request(request, programs.program)
        passed, report = result.passed, result.text()
        if result.printed:
            print("\n".join(result.printed), file=sys.stderr)
    except InvalidSubmission as refusal:
        passed, report = False, REFUSED + str(refusal)
    return passed, report + handed_in.describe_ignored(sheet / name, manifest["files"])


def main(sheet: Path, words: list[str]) -> int:
    """Checks one exercise, named by its folder, by a file in that folder, or by its last part."""
    names = sorted(
        "/".join(p.parts[-4:-2]) for p in sheet.glob(f"*/*/{handed_in.GIVEN}/{MANIFEST}")
    )
    typed = [f"{Path(word).resolve()}/" for word in words] + [f"/{word}/" for word in words]
    matching = [name for name in names if any(f"/{name.split('/')[1]}/" in word for word in typed)]
    if len(words) != 1 or len(matching) != 1:
        print(f"usage: ./check CHAPTER/EXERCISE, one of {', '.join(names)}", file=sys.stderr)
        return 2
    process.heed_signals()
    try:
        passed, report = check(sheet, matching[0])
    except Refusal as refusal:
        print(refusal, file=sys.stderr)
        return 2
    except KeyboardInterrupt:
        return 130
    print(report)
    return 0 if passed else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]).resolve(), sys.argv[2:]))
