"""`./book mutants`: builds a sample of mutants, runs the tests against each, prints the score."""

import resource
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import Executor, ThreadPoolExecutor, as_completed
from contextlib import contextmanager
from pathlib import Path

from book.common import terminal
from book.common.paths import ROOT, shown
from book.common.refusal import Refusal
from book.lab.mutation import baseline, records, report, schemata, selection
from book.lab.mutation.execution import Runner, has_sandbox
from book.lab.mutation.records import Record
from book.lab.mutation.selection import Options
from book.lab.mutation.sites import Mutant, module_of
from book.lab.mutation.verdict import KILLED, Verdict, decide
from weave import story
from weave.digests import digest, digest_of_files
from weave.files import write_if_changed
from weave.lint.rooms import LIBRARIES
from weave.locks import exclusive
from weave.trees import emit

MEASURED = ROOT / "chapters" / "measured"


@contextmanager
def _step(title: str) -> Iterator[terminal.Step]:
    """A step that also prints the CPU time of the programs that it ran."""

    def cpu_seconds() -> float:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])

    before = cpu_seconds()
    with terminal.Step(title) as step:
        yield step
    terminal.line(f"  CPU time: {terminal.seconds(cpu_seconds() - before)}")


@contextmanager
def _pool(jobs: int) -> Iterator[Executor]:
    """After Ctrl-C, the pool discards its queue and does not wait for the running tests."""
    pool = ThreadPoolExecutor(jobs)
    try:
        yield pool
    finally:
        pool.shutdown(wait=False, cancel_futures=True)


def _files(options: Options) -> dict[str, str]:
    files = emit.tree(None, story.load())
    selection.validate(options, files)
    return files


def _describe(mutants: Sequence[Mutant], results: Mapping[str, Verdict]) -> None:
    loaded = story.load()
    for mutant in mutants:
        origins = emit.origins(emit.source(mutant.file, loaded), loaded.last, loaded, mutant.file)
        terminal.line(report.describe(mutant, origins[mutant.line - 1], results.get(mutant.id)))


def list_sample(options: Options) -> None:
    """Prints the selected mutants, with their results if they have been run."""
    record, sample = selection.sample_of(options, _files(options))
    _describe(selection.chosen(options, record, sample), record.verdicts)


def _decide_all(
    options: Options, record: Record, mutants: Sequence[Mutant], programs: Sequence[Path]
) -> None:
    """Runs the mutants and adds their results to `record`. A result from identical test programs is
    reused, except with --only or --tests, so an interrupted run resumes."""
    inputs = digest(digest_of_files(programs, schemata.TREE), str(options.max_seconds))[:12]
    if not (options.only or options.tests):
        mutants = [mutant for mutant in mutants if record.inputs.get(mutant.id) != inputs]
    if not mutants:
        return
    run = Runner(schemata.TREE, options.is_sandboxed)
    with _pool(options.jobs) as pool:
        with _step("Running the tests without mutants") as step:
            cache = records.WORKING / "baseline"
            tests, failing = baseline.measure(programs, cache, run, pool, step.at)
        terminal.line(f"Without mutants, {len(tests)} tests pass and {len(failing)} fail.")
        if not tests or (failing and options.tests):
            raise Refusal("the tests do not pass without a mutant", "fix them")
        with _step(f"Running the tests against {len(mutants)} mutants") as step:
            jobs = {pool.submit(decide, m, tests, run, options.max_seconds): m for m in mutants}
            for n, job in enumerate(as_completed(jobs), 1):
                name = jobs[job].id
                record.verdicts[name], record.inputs[name] = job.result(), inputs
                if not options.tests:
                    record.write(records.WORKING)
                step.at(n, len(jobs), name)


def evaluate(options: Options) -> tuple[Record, list[Mutant]]:
    """Builds the sample and runs the selected mutants. Returns the results and those mutants.

    The whole sample is always compiled in, so that every selection shares the compiler cache."""
    files = _files(options)
    if options.is_sandboxed and not has_sandbox():
        raise Refusal(
            "bubblewrap cannot create a sandbox here, and a mutant may damage files or connect to "
            "other programs",
            "allow user namespaces, or pass --no-sandbox inside a disposable container",
        )
    with exclusive(schemata.LOCK):
        record, sample = selection.sample_of(options, files)
        if not selection.chosen(options, record, sample):
            return record, []
        with _step(f"Building the tests with {len(sample.mutants)} mutants") as step:
            programs = schemata.build(files, sample, options.tests, step.at)
        # Only a newly drawn sample has spares. Record it now that all of its mutants compile.
        if sample.spares:
            record.files = {mutant.id: mutant.file for mutant in sample.mutants}
            record.dropped = sample.dropped
            record.write(records.WORKING)
        mutants = selection.chosen(options, record, sample)
        _decide_all(options, record, mutants, programs)
    return record, mutants


def _print_table(results: Mapping[str, Verdict]) -> None:
    equivalent = report.equivalents()
    terminal.line(report.table(results, equivalent))
    alive = [v for v in results.values() if v.outcome != KILLED]
    if stopped := sum(result.tried < result.reaching for result in alive):
        terminal.line(f"{stopped} of the survivors were stopped at the time limit (--seconds).")
    for name, result in results.items():
        if name in equivalent and result.outcome == KILLED:
            terminal.warn(f"{name} is labelled as equivalent, but was {report.summary(result)}")


def _save(record: Record) -> None:
    if missing := len(record.files) - len(record.verdicts):
        raise Refusal(
            f"cannot save the results: {missing} mutants of the sample have not been run",
            f"run ./book mutants --seed {record.seed} --save",
        )
    table = MEASURED / f"mutants-seed{record.seed}.txt"
    write_if_changed(table, report.table(record.verdicts, report.equivalents()) + "\n")
    record.write(records.SAVED)
    terminal.line(f"Wrote {shown(table)} and {shown(records.path_of(record.seed, records.SAVED))}.")


def print_table(seed: int, save: bool) -> None:
    """Prints the stored results with the current labels of equivalent mutants."""
    record = records.latest(seed)
    if not record or not record.verdicts:
        raise Refusal(f"seed {seed} has no results", f"run ./book mutants --seed {seed}")
    _print_table(record.verdicts)
    if save:
        _save(record)


def run(options: Options, save: bool) -> None:
    report.equivalents()  # an error in that file should not wait for the end of a long run
    record, mutants = evaluate(options)
    if not mutants:
        terminal.line(f"No mutant of this sample ({record.drawn_with}) matches the options.")
    elif options.only or options.tests:
        _describe(mutants, record.verdicts)
    else:
        modules = options.modules or LIBRARIES
        _print_table({n: v for n, v in record.verdicts.items() if module_of(n) in modules})
    if save:
        _save(record)
    alive = [mutant.id for mutant in mutants if record.verdicts[mutant.id].outcome != KILLED]
    if options.only and alive:
        raise Refusal("no test kills " + ", ".join(alive), "add a test that fails with the mutant")
