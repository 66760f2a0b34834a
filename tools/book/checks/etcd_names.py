"""The check `etcd-names`: the links, call paths and names that pages attribute to etcd are right.

With --only, Go and etcd's source, every fact is verified. Otherwise the check compares the pages
with the committed list of verified facts, so a new or changed fact fails on every machine.
"""

from collections.abc import Sequence
from pathlib import Path

from book.checks.outcome import Context, Outcome, broken, of_errors
from book.common.paths import ROOT
from book.common.terminal import warn
from book.etcd_source import (
    checkouts,
    declarations,
    older,
    ranges,
    references,
    source,
    type_checker,
)
from weave.errors import WeaveError
from weave.etcd import facts, names, origins, symptoms
from weave.lint import literals
from weave.pages import rst
from weave.story import load


def check(context: Context) -> Outcome:
    try:
        stated = stated_facts(ROOT)
        linked = [one for one in references.in_book(ROOT) if one.link.first]
    except WeaveError as error:
        return broken(str(error))
    if checkouts.mode() == "off" and not context.named:
        return verify(ROOT, stated, None, linked, note=f"Compared with {facts.RECORD} only.")
    try:
        program, repositories = source.parser(), checkouts.pinned()
        etcd = source.Source(repositories, program, type_checker.cached(repositories))
    except checkouts.Unavailable as reason:
        if context.rewrite:
            return broken(f"cannot verify the pages against etcd's source: {reason}")
        note = f"Compared with {facts.RECORD} only: {reason}."
        return verify(ROOT, stated, None, linked, note=note)
    chapters = [rst.read(ROOT / chapter.page, ROOT) for chapter in load(ROOT).chapters]
    found = declarations.Declarations(etcd).find_origins(chapters)
    if context.rewrite:
        origins.record(ROOT, found)
        try:
            older.rewrite(ROOT, etcd, stated)
        except checkouts.Unavailable as reason:
            warn(f"the comparison with older releases was not updated, because {reason}")
    outcome = verify(ROOT, stated, etcd, linked, rewrite=context.rewrite)
    if outcome.ok and origins.recorded(ROOT) != found:
        return broken(f"{origins.RECORD} is out of date; run {facts.REWRITE}")
    return outcome


def stated_facts(root: Path) -> list[facts.Fact]:
    found = list(literals.foreign_names(root, load(root)))
    for path in literals.pages(root):
        found += facts.page_facts(rst.read(path, root), path.relative_to(root).as_posix())
    return found


def verify(
    root: Path,
    stated: list[facts.Fact],
    etcd: source.Source | None,
    linked: Sequence[references.Reference] = (),
    rewrite: bool = False,
    note: str = "",
) -> Outcome:
    """Verifies the facts and the ranges against `etcd`, if given, and against the record."""
    problems = {fact: etcd.problem(fact) if etcd else "" for fact in stated}
    rows = ranges.recorded(root)
    if etcd:
        rows = ranges.compared(rows, {one.link for one in linked}, etcd.repositories)
    if rewrite and etcd:
        names.record(root, etcd.names)
    if rewrite:
        true = [fact for fact, problem in problems.items() if not problem]
        facts.record(root, map(str, [*true, *rows]))
    recorded = facts.recorded(root)
    errors = [
        f"{fact.file}:{fact.line}: {problem or f'`{fact}` is not recorded; run {facts.REWRITE}'}"
        for fact, problem in problems.items()
        if problem or (recorded and str(fact) not in recorded)
    ]
    errors += _record_of_names_errors(root, etcd)
    errors += symptoms.duplicates(symptoms.in_book(root))
    errors += ranges.errors(linked, ranges.recorded(root), rows)
    if not recorded:
        errors.append(f"{facts.RECORD} is not for the pinned commits; run {facts.REWRITE}")
    total = len(problems) + len(linked) if recorded or etcd else len(errors)
    return of_errors(total, errors, "\n".join([*errors, note]).strip())


def _record_of_names_errors(root: Path, etcd: source.Source | None) -> list[str]:
    try:
        recorded = names.recorded(root)
    except WeaveError as error:
        return [str(error)]
    if etcd and list(names.rows(recorded)) != list(names.rows(etcd.names)):
        return [f"{names.RECORD} is out of date; run {facts.REWRITE}"]
    return []
