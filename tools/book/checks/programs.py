"""Installs what some checks need, as `./book test` does, and fails if one of the programs that they
start is still missing. The check `readme-jobs` runs it in place of checks that take hours:

    python -m book.checks.programs --only grading

It finds the programs in the Python sources, where a command is a list that starts with a literal
name. A program that its source first looks for with `shutil.which` is optional."""

import argparse
import ast
import inspect
import re
import shutil
import sys
from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path

from book.checks import command, python_tests, registry, selection
from book.checks.outcome import Check
from book.common import modules
from book.common.paths import in_repository
from book.setup.needs import GROUPS

STARTERS = re.compile(r"(sub)?process\.\w+")
NAME = re.compile(r"[a-zA-Z][\w+.-]*")
DECLARED = {name for group in GROUPS.values() for need in group for name in need.command.split("|")}
NOT_PROGRAMS = {"member", "no-such-program-anywhere"}  # arguments of etcdctl, and a test's input


@cache
def started_by(source: Path) -> frozenset[str]:
    text = source.read_text(encoding="utf-8")
    names = {name for node in ast.walk(ast.parse(text)) for name in _program_of(node)}
    return frozenset(name for name in names - NOT_PROGRAMS if f'which("{name}")' not in text)


def _program_of(node: ast.AST) -> Iterator[str]:
    match node:
        case ast.Call(func, [words, *_]) if STARTERS.fullmatch(ast.unparse(func)):
            pass
        case ast.Assign([target], words) if "command" in ast.unparse(target).lower():
            pass
        case _:
            return
    match words:
        case ast.List([ast.Constant(str(name)), *_]) | ast.Tuple([ast.Constant(str(name)), *_]):
            yield from [name] if NAME.fullmatch(name) else []


def sources_of(check: Check) -> set[Path]:
    """Returns the files of a check's pytest tests, or else its module and all that it imports."""
    run = check.run.func if isinstance(check.run, partial) else check.run
    if check.name in python_tests.SUITES:
        return set(python_tests.SUITES[check.name].files())
    module = inspect.getmodule(run)
    return modules.dependency_files([module.__name__] if module else [])


def required_by(check: Check, source: Path) -> frozenset[str]:
    """A check imports more than it runs, such as the code of other checks. Of the programs in
    imported modules, it therefore requires only those that needs.py does not declare at all."""
    return started_by(source) - (set() if check.name in python_tests.SUITES else DECLARED)


def main() -> int:
    parser = argparse.ArgumentParser()
    parser.add_argument("--only", action="append", default=[])
    parser.add_argument("--deep", action="store_true")
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--provided", action="append", default=[])
    given = parser.parse_args()
    options = command.Options(deep=given.deep, everything=given.all, only=given.only)
    checks = registry.checks()
    chosen = selection.runnable(checks, command.select(checks, options).reasons)
    command.install_for(chosen)
    missing = {
        name: f"{name} is not installed, but {in_repository(source)} starts it in {check.name}"
        for check in chosen
        for source in sorted(sources_of(check))
        for name in required_by(check, source)
        if name not in given.provided and not shutil.which(name)
    }
    print("\n".join(missing.values()) or f"The programs of {len(chosen)} checks are installed.")
    return 1 if missing else 0


if __name__ == "__main__":
    sys.exit(main())
