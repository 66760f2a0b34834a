"""Turns the options of `./book mutants` into the sample to compile and the mutants to run."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from book.common import process, terminal
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.lab.mutation import explained, locate, records, sampling
from book.lab.mutation.records import Record
from book.lab.mutation.sampling import Sample
from book.lab.mutation.sites import DEFAULT_OPERATORS, OPERATORS, Mutant, is_product, mutants_of
from book.lab.mutation.verdict import KILLED
from weave.lint.rooms import LIBRARIES
from weave.trees.history import History

DEFAULT_COUNT = 100


@dataclass(frozen=True)
class Options:
    seed: int = 1
    count: int | None = None
    at_least: int | None = None
    modules: Sequence[str] = ()
    only: Sequence[str] = ()
    survivors: bool = False
    tests: Sequence[str] = ()
    max_seconds: int = 60
    jobs: int = 4
    is_sandboxed: bool = True
    operator: str | None = None
    only_explained: bool = False

    @property
    def describes_a_draw(self) -> bool:
        given = (self.count, self.at_least, self.operator)
        return self.only_explained or any(value is not None for value in given)


def validate(options: Options, files: Mapping[str, str]) -> None:
    for module in options.modules:
        if module not in LIBRARIES:
            raise Refusal(f"there is no module {module}", "the modules are " + ", ".join(LIBRARIES))
    if options.operator is not None and options.operator not in OPERATORS:
        raise Refusal(
            f"there is no operator {options.operator}", "the operators are " + ", ".join(OPERATORS)
        )
    for test in options.tests:
        if test not in files or not test.endswith("_test.cpp"):
            raise Refusal(
                f"{test} is not a test file of the last stage",
                "name it as code/MODULE/NAME_test.cpp, and list a new file under `born` in "
                "chapters/story.toml",
            )


def _population(options: Options, files: Mapping[str, str]) -> list[Mutant]:
    """Returns all mutants from which the options allow a new sample to be drawn."""
    modules = options.modules or LIBRARIES
    names = sorted(name for name in files if is_product(name) and name.split("/")[1] in modules)
    operators = [options.operator] if options.operator else DEFAULT_OPERATORS
    found = [mutant for name in names for mutant in mutants_of(name, files[name], operators)]
    if options.only_explained:
        lines = explained.lines_by_file(History())
        found = [mutant for mutant in found if mutant.line in lines.get(mutant.file, ())]
    return found


def _drawn_with(options: Options) -> str:
    words = [f"--count {options.count or DEFAULT_COUNT} --at-least {options.at_least or 0}"]
    words += [f"--module {module}" for module in sorted(set(options.modules))]
    words += [f"--operator {options.operator}"] if options.operator else []
    words += ["--explained"] if options.only_explained else []
    return " ".join(words)


def _draw(options: Options, files: Mapping[str, str]) -> tuple[Record, Sample]:
    """Draws a new sample, which repeats no mutant of a saved one."""
    everything = _population(options, files)
    taken: set[str] = set()
    for saved in records.all_saved():
        taken.update(saved.dropped)
        taken.update(site.id for site in locate.current_sites(saved.files, files).values())
    count, at_least = options.count or DEFAULT_COUNT, options.at_least or 0
    sample = sampling.draw(everything, options.seed, count, at_least, taken)
    drawn = {mutant.id: mutant.file for mutant in sample.mutants}
    head = process.run(["git", "rev-parse", "--short=8", "HEAD"], cwd=ROOT)
    commit = head.output.strip() if head.ok else ""
    return Record(options.seed, _drawn_with(options), len(everything), drawn, commit=commit), sample


def _locate(record: Record, files: Mapping[str, str]) -> Sample:
    """Finds the mutants of an earlier sample in the current code. They keep their IDs."""
    sites = locate.current_sites(record.files, files)
    remedy = f" To run it, check out commit {record.commit}." if record.commit else ""
    for name in sorted(record.files.keys() - sites.keys()):
        terminal.warn(
            f"{name} cannot be run. Its code in {record.files[name]} has changed.{remedy}"
        )
    return Sample([replace(site, id=name) for name, site in sites.items()])


def sample_of(options: Options, files: Mapping[str, str]) -> tuple[Record, Sample]:
    """Returns the seed's existing sample, unless the options ask for a different one."""
    record = records.latest(options.seed)
    if record and (not options.describes_a_draw or record.drawn_with == _drawn_with(options)):
        return record, _locate(record, files)
    if record and records.read(options.seed, records.SAVED):
        raise Refusal(
            f"seed {options.seed} has a saved sample, drawn with {record.drawn_with}",
            "omit --count, --at-least, --operator and --explained, or give another --seed",
        )
    if options.survivors:
        raise Refusal("this sample has not been run yet", "omit --survivors")
    return _draw(options, files)


def chosen(options: Options, record: Record, sample: Sample) -> list[Mutant]:
    """Returns the mutants of the sample that --only, --module and --survivors select."""
    for name in options.only:
        if name not in {mutant.id for mutant in sample.mutants}:
            raise Refusal(
                f"{name} is not a mutant of seed {options.seed} in the current code",
                "give its --seed; --list prints the IDs",
            )
    killed = {name for name, result in record.verdicts.items() if result.outcome == KILLED}
    found = [
        mutant
        for mutant in sample.mutants
        if (not options.only or mutant.id in options.only)
        and (not options.modules or mutant.module in options.modules)
        and not (options.survivors and mutant.id in killed)
    ]
    return sorted(found, key=lambda m: (LIBRARIES.index(m.module), m.file, m.start))
