"""The cache of passing results that `--quick` and `--all` reuse.

A result's key is a digest of the files that the check reads, the check's own code, and the versions
of its packages. A check may also define a narrower key: a stage's result depends only on the
stage's generated tree, whatever else changed in the sources.

Results are stored in the clone. A clone without uncommitted changes also stores them in the user's
cache, where other clones find them."""

import inspect
import json
import time
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import partial
from pathlib import Path

from book.checks.outcome import Check, Outcome
from book.common import modules, process, sources
from book.common.paths import BUILD, CACHE, ROOT
from book.setup import versions
from weave.digests import digest
from weave.files import write_if_changed

FORMAT = "2"
LOCAL_DIR = BUILD / "test" / "verdicts"
SHARED_DIR = CACHE / "verdicts"
MAX_AGE_SECONDS = 30 * 86400  # seconds until a stored result expires

_file_digests: dict[tuple[Path, int, int], str] = {}  # file digests, by path, mtime and size


def keys(check: Check) -> Iterator[str]:
    """Yields the cache keys of a check: first the cheap key over whole input files, then the
    narrower key over the relevant content, if the check defines one."""
    named = (FORMAT, check.name, _code_digest(check), versions.digest_of(check.tools))
    yield digest(*named, *_read(check.inputs))
    if check.counts:
        yield digest(*named, *check.counts())


def _read(paths: tuple[str, ...]) -> Iterator[str]:
    for path in sources.files(paths):
        stat = path.stat()
        known = (path, stat.st_mtime_ns, stat.st_size)
        if known not in _file_digests:
            _file_digests[known] = digest(path.read_bytes())
        yield f"{path.relative_to(ROOT)} {_file_digests[known]}"


def _code_digest(check: Check) -> str:
    """Hashes the code and the arguments that implement the check."""
    run, arguments = check.run, ""
    if isinstance(run, partial):
        arguments = repr((run.args, run.keywords))
        run = run.func
    module = inspect.getmodule(run)
    return digest(arguments, modules.digest_of(module.__name__ if module else ""))


def lookup(check: Check, shared: bool = True) -> Outcome | None:
    """The stored passing result for the check's current inputs. Without `shared`, only results
    from this clone count."""
    for key in keys(check):
        for directory in (LOCAL_DIR, SHARED_DIR) if shared else (LOCAL_DIR,):
            with suppress(OSError, ValueError, KeyError, TypeError):
                stored = json.loads((directory / f"{key}.json").read_text("utf-8"))
                passed, skipped = int(stored["passed"]), tuple(stored["skipped_tests"])
                return Outcome(passed, 0, cached=True, skipped_tests=skipped)
    return None


def store_outcome(check: Check, outcome: Outcome, before: Sequence[str]) -> None:
    """Stores a pass under the keys `before` the run, unless an input was edited during the run. A
    failure removes an earlier pass, so that resuming does not hide it."""
    if outcome.failed:
        _remove(before, LOCAL_DIR, SHARED_DIR)
    elif not (outcome.skipped or outcome.brief) and next(keys(check)) in before:
        store_pass(check.name, outcome, before)


def discard(check: Check) -> None:
    """Removes this clone's result for the check's current inputs."""
    _remove([*keys(check)], LOCAL_DIR)


def _remove(keys: Sequence[str], *paths: Path) -> None:
    for directory in paths:
        for key in keys:
            (directory / f"{key}.json").unlink(missing_ok=True)


def store_pass(name: str, outcome: Outcome, keys: Iterable[str]) -> None:
    stored = {"check": name, "passed": outcome.passed, "skipped_tests": outcome.skipped_tests}
    text = json.dumps(stored)
    for directory in (LOCAL_DIR, SHARED_DIR) if is_clean() else (LOCAL_DIR,):
        _remove_expired(directory)
        for key in keys:
            write_if_changed(directory / f"{key}.json", text)


def is_clean() -> bool:
    """Returns whether the clone has no uncommitted changes and no untracked files."""
    done = process.run(["git", "status", "--porcelain", "--untracked-files=all"], cwd=ROOT)
    return done.ok and not done.output


def _remove_expired(directory: Path) -> None:
    for path in directory.glob("*.json"):
        if time.time() - path.stat().st_mtime > MAX_AGE_SECONDS:
            path.unlink(missing_ok=True)
