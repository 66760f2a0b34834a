"""`./book test`: validates the options, selects the checks, installs their packages, runs them."""

import os
import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from book.checks import cache, code, costs, display, engine, one_file, registry, selection, style
from book.checks.outcome import Check, Context, Depth
from book.checks.selection import Selection
from book.common import terminal
from book.common.paths import in_repository
from book.common.refusal import Refusal
from book.etcd_source import checkouts
from book.setup import install, needs, npm

REWRITING = {"scenes", "state-pictures", "conformance", "exam", "incidents", "hashkv", "executed"}
REWRITING |= {"etcd-names", "failure-page", *style.REWRITING, *selection.GROUPS}


@dataclass(frozen=True)
class Options:
    quick: bool = False
    deep: bool = False
    everything: bool = False
    only: Sequence[str] = ()
    file: Path | None = None
    shard: str | None = None
    restart: bool = False
    rewrite: bool = False
    listed: bool = False
    plan: bool = False
    record_costs: bool = False


def run(options: Options) -> int:
    _validate(options)
    if options.file:
        return one_file.run(options.file)
    everything = registry.checks()
    if options.listed:
        display.print_checks(everything)
        return 0
    if options.record_costs:
        count = costs.record([check.name for check in everything])
        terminal.line(f"Wrote the times of {count} checks to {in_repository(costs.EXPECTED)}.")
        return 0
    selected = select(everything, options)
    chosen = selection.runnable(everything, selected.reasons)
    if options.rewrite:
        _validate_rewrite(chosen)
    notes: list[str] = []
    # Costs and omissions concern those who maintain CI. A newcomer's run has one line instead.
    is_detailed = options.deep or options.everything or options.plan
    if is_detailed:
        notes += [*_without_cost(chosen), *display.describe_omitted(everything, selected)]
    elif selected.left_out:
        notes.append(
            f"Ran {len(chosen)} of {len(everything)} checks; --deep runs more, and --all runs "
            "every check."
        )
    if options.plan:
        display.plan(chosen, selected, notes)
        return 0
    # Unless the user sets the mode, no check downloads etcd's source and no page shows it.
    os.environ.setdefault(checkouts.MODE, "off")
    install_for(chosen)
    if options.restart:
        for check in chosen:
            cache.discard(check)
    context = Context(
        quick=options.quick and not options.only,
        rewrite=options.rewrite,
        named=bool(options.only),
        brief=options.deep and not (options.only or options.quick),
        resume=options.everything and not options.restart,
        selected=frozenset(check.name for check in chosen),
    )
    started = time.monotonic()
    results = engine.Run(chosen, context).all()
    if context.resume and (reused := sum(outcome.cached for outcome, _ in results.values())):
        notes.append(
            f"Reused {reused} of {len(chosen)} results that passed earlier with the same sources; "
            "add --restart to run those checks again."
        )
    return display.summary(chosen, results, time.monotonic() - started, notes)


def select(checks: Sequence[Check], options: Options) -> Selection:
    if options.only:
        return selection.by_name(checks, options.only)
    if options.everything:
        return selection.for_all(checks, options.shard)
    if options.quick:
        return selection.for_quick(checks, options.deep)
    return selection.for_depth(checks, Depth.DEEP if options.deep else Depth.TEST)


def _validate(options: Options) -> None:
    if options.file and options != Options(file=options.file):
        raise Refusal("--file cannot be combined with other options", "remove them")
    if options.everything and (options.deep or options.only):
        raise Refusal("--all cannot be combined with --deep or --only", "use only one of them")
    if (options.shard is not None or options.restart) and not options.everything:
        raise Refusal("--shard and --restart require --all", "add --all")
    if options.restart and options.quick:
        raise Refusal("--restart reuses no results, but --quick does", "use only one of them")


def _validate_rewrite(chosen: Sequence[Check]) -> None:
    for check in chosen:
        is_grouped = any(map(check.name.startswith, selection.GROUPS.values()))
        if check.name not in REWRITING and not is_grouped:
            names = ", ".join(f"`{name}`" for name in sorted(REWRITING))
            raise Refusal(
                f"`{check.name}` has nothing to rewrite",
                f"add --only for each check that should rewrite its files: {names}",
            )


def _without_cost(checks: Sequence[Check]) -> list[str]:
    expected = costs.expected()
    names = ", ".join(f"{c.name} ({c.cost:.0f} s)" for c in checks if c.name not in expected)
    advice = "After a run, use ./book test --record-costs."
    return [f"No recorded cost, so a default is assumed: {names}. {advice}"] if names else []


def install_for(chosen: Sequence[Check]) -> None:
    """Installs the largest package group first, since it usually contains the others."""
    groups = sorted({check.tools for check in chosen}, key=lambda g: (-len(needs.GROUPS[g]), g))
    install.require_toolchain(*groups)
    covered: set[needs.Need] = set()
    for group in groups:
        packages = set(needs.GROUPS[group])
        if not packages <= covered:
            install.ensure(group)
            covered |= packages
    if npm.FOR_CHECKS & set(groups) or covered.issuperset(needs.WASM):
        npm.install(npm.OPTIONS["test"])
    if any(check.name in ("complete-site", code.CORE) for check in chosen):
        checkouts.download_for_site()  # during the run, it would outdate pages that checks read
