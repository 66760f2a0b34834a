"""Checks of the C++: every stage built and tested, and the last one again with another compiler and
under the sanitizers. Warnings fail only the checks of `--deep` and `--all`."""

from __future__ import annotations

import platform
import re
import shutil
import threading
from concurrent.futures import ThreadPoolExecutor
from functools import cache
from pathlib import Path

from book.checks import etcd_scripts, googletest, reading
from book.checks.outcome import Context, Outcome, broken, combined, of_errors, of_junit
from book.common import process
from book.common.paths import BUILD
from book.cpp import cmake, programs, shared_build
from book.cpp.stage_trees import stage_tree
from book.exercises.build_tree import replaced
from weave import story
from weave.lint.rooms import LIBRARIES
from weave.pages import stage_tests
from weave.story import Stage
from weave.trees.history import History

REPORTS = BUILD / "test"
LAYOUT = "unexpected memory mapping"  # what TSan says where addresses are spread too widely
LAYOUT_REMEDY = (
    "ThreadSanitizer cannot start with this kernel's address randomisation, and setarch -R is not "
    "allowed here; run `sudo sysctl vm.mmap_rnd_bits=28`, on the host if this is a container"
)
NO_PTRACE = "LeakSanitizer has encountered a fatal error"
SHARD_BYTES, MAX_SHARDS = 10_000_000, 4  # a test program gets one more shard for each 10 MB
# The tests of servers spend more than half of their time waiting, so two test programs share each
# core. The limit is for all checks together, because more load makes those tests miss deadlines.
TEST_PROCESSES = 2 * cmake.JOBS
_test_slots = threading.BoundedSemaphore(TEST_PROCESSES)
MAX_REPEATED_BYTES = 40_000  # of a module's tests that the last stage runs too; see `brief_tests`
STRESS_RUNS = 10
FUZZ_RUNS = 10_000
LONG_FUZZING = ("-runs=200000", "-max_total_time=120")  # with --only
NO_FUZZER = f"{cmake.QUICK} with its fuzzer runtime is not installed"
SUPPRESSED = Path(__file__).with_name("tsan.txt")
POWER_CUTS = 100_000
TURNS = 8  # of so many stages one compiles the pictures' programs
TRACED = "-g1 -DNDEBUG"  # enough for a sanitizer to name the line
THREADS = re.compile(
    r'^\s*#\s*include\s*(?:<(?:thread|mutex|condition_variable|future)>|"csp/select\.hpp")',
    re.MULTILINE,
)
SHORT = {"RAFT_ROUNDS": "10"}  # percent; who changes a test at a stage runs all of it there
TESTS = "tests"  # CMake's name for the rooms' test programs
CORE = "core"  # the name of the check that runs CORE_PROGRAMS
CORE_PROGRAMS = ("base_test", "csp_test", "raftpb_test", "raft_test", "rafttest_test", "node_test")


def _built(
    tree: Path, where: Path, strict: bool = True, targets: tuple[str, ...] = (), **how: object
) -> str:
    """Configures and builds everything, or the targets, if strict without a warning; what went
    wrong, or nothing."""
    done = cmake.configure(tree, where, werror=strict, **how)  # type: ignore[arg-type]
    return _compiled(done, where, strict, targets)


def _compiled(done: process.Done, where: Path, strict: bool, targets: tuple[str, ...]) -> str:
    """Builds a directory whose configuration ended with `done`; returns the error, or ""."""
    if not done.ok:
        return "CMake could not configure the tree:\n" + done.output
    done = cmake.build(where, targets, keep_going=True, has_deadline=False)
    if not done.ok:
        return "the build failed:\n" + cmake.complaints(done.output)
    if strict and (warnings := cmake.warned(done.output)):
        # ccache supplied objects in spite of -Werror. If they stayed, the next run would pass.
        cmake.build(where, ["clean"])
        return "the build has warnings:\n" + warnings
    return ""


def _report(name: str) -> Path:
    report = REPORTS / f"{name}.junit.xml"
    report.parent.mkdir(parents=True, exist_ok=True)
    report.unlink(missing_ok=True)
    return report


def _heading(program: str, has_passed: bool) -> str:
    return f"$ {program}" if has_passed else f"FAILED $ {program}"


def _tested(
    where: Path,
    name: str,
    programs: list[str],
    env: dict[str, str] | None = None,
    prefix: tuple[str, ...] = (),
    sanitized: bool = False,
) -> Outcome:
    """Runs the test programs, largest first, and splits the large ones into GoogleTest shards.
    A process runs many tests, because it takes longer to start than most tests take. A sanitizer's
    report ends the process, and is one failure."""
    sizes = {program: (where / program).stat().st_size for program in programs}
    shards = [
        (program, index, count)
        for program in sorted(programs, key=lambda program: -sizes[program])
        for count in [min(MAX_SHARDS, 1 + sizes[program] // SHARD_BYTES)]
        for index in range(count)
    ]

    def one(shard: tuple[str, int, int]) -> Outcome:
        program, index, count = shard
        report = _report(f"{name}-{program}-{index}")
        sharding = {"GTEST_TOTAL_SHARDS": str(count), "GTEST_SHARD_INDEX": str(index)}
        flags = ["--gtest_color=no", f"--gtest_output=xml:{report}"]
        with _test_slots:
            done = googletest.run(
                [*prefix, where / program, *flags],
                etcd_scripts.environment() | sharding | (env or {}),
                sanitized,
            )
        outcome = of_junit(report, done)
        outcome.log = f"{_heading(program, outcome.ok)}\n{outcome.log}"
        return outcome

    with ThreadPoolExecutor(TEST_PROCESSES) as pool:
        return combined(pool.map(one, shards))


def threaded(tree: Path) -> list[str]:
    """The test programs of rooms that know threads, be it in their tests alone. The explorer's take
    turns, and can't race."""
    rooms = {
        path.relative_to(tree / "code").parts[0]
        for path in tree.glob("code/*/**/*.[ch]pp")
        if THREADS.search(path.read_text(encoding="utf-8"))
    } - {"explore"}
    return [
        f"{room}_test" for room in sorted(rooms) if list(tree.glob(f"code/{room}/**/*_test.cpp"))
    ]


@cache
def history() -> History:
    return History()


def of_stage(name: str) -> list[str]:
    """All that a stage's verdict belongs to: what is compiled of its clean tree."""
    stage = history().story.stage(name)
    tests = _tests(stage)
    texts = [text for file in stage_tests.compiled(history(), stage, tests) for text in file]
    switches = cmake.SWITCHES.read_text(encoding="utf-8")
    return [*texts, switches, replaced(name), *tests, str(_has_programs(stage))]


def last_tree() -> list[str]:
    """The paths and texts of the last stage's tree, as the key of a check that reads no more."""
    return [text for file in sorted(history().tree(history().story.last).items()) for text in file]


def _tests(stage: Stage) -> tuple[str, ...]:
    """The files of tests that a stage compiles; the last one has all of them."""
    last = stage.name == story.load().stages[-1].name
    return () if last else stage_tests.files(history(), stage)


def _has_programs(stage: Stage) -> bool:
    return not _tests(stage) or stage.number % TURNS == 0


def whole_stage(name: str, context: Context) -> Outcome:
    """A stage's rooms compile, and the tests that it is about pass; at the last
    one, these are all that the check `core` does not run in the same run. Programs are built at
    every eighth stage, with those of the pictures."""
    where, complaint = _built_briefly(name) if context.brief else _built_stage(name, context.named)
    if complaint:
        return broken(complaint)
    programs = _programs(where)
    if CORE in context.selected and name == story.load().last.name:
        programs = [program for program in programs if program not in CORE_PROGRAMS]
    outcome = _not_empty(_tested(where, f"stage-{name}", programs))
    outcome.brief = context.brief
    return outcome


def _not_empty(outcome: Outcome) -> Outcome:
    return broken("no test ran:\n" + outcome.log) if outcome.ok and not outcome.passed else outcome


def brief_tests(stage: Stage) -> list[str]:
    """Omits a module's tests if the page runs none of them and the last stage has them unchanged.
    A module's files are one translation unit, whose cost is mostly that of its headers, so they
    stay together unless the unchanged ones are large."""
    tree, last = history().tree(stage), history().tree(history().story.last)
    own = stage_tests.on_page(history(), stage)
    own |= {file for file in _tests(stage) if tree[file] != last.get(file)}
    modules = {Path(file).parts[1] for file in own}
    repeated = {test.file for test in history().tests(stage)} - own  # never a file of helpers
    kept: set[str] = set()
    for module in modules:
        files = {file for file in _tests(stage) if Path(file).parts[1] == module}
        is_large = sum(len(tree[file]) for file in files & repeated) > MAX_REPEATED_BYTES
        kept |= files - repeated if is_large else files
    return sorted(kept or _tests(stage))


def _built_briefly(name: str) -> tuple[Path, str]:
    """Builds all libraries of a stage and its `brief_tests`, but no program. The sources that
    exercises replace stay in their translation units, so that more objects equal a neighbour's."""
    tree, tests = stage_tree(name), brief_tests(history().story.stage(name))
    where = tree / "t-brief"
    return where, _built(tree, where, targets=(TESTS, *_rooms(tree)), only_tests=tests)


def core(_: Context) -> Outcome:
    """Builds and tests the Raft node of the last stage, in the directory that `last_build` then
    completes. The node needs none of the servers' libraries."""
    tree = stage_tree()
    where = shared_build.directory(tree)
    configured = shared_build.configure(tree, target=" ".join(CORE_PROGRAMS))
    if complaint := _compiled(configured, where, False, CORE_PROGRAMS):
        return broken(complaint)
    return _not_empty(_tested(where, CORE, list(CORE_PROGRAMS)))


def last_build(_: Context) -> Outcome:
    """Compiles the last stage. Other checks wait for its objects, but not for its tests."""
    _where, complaint = _built_stage(story.load().last.name, whole=True)
    return broken(complaint) if complaint else Outcome(1)


def _built_stage(name: str, whole: bool) -> tuple[Path, str]:
    """Where a stage is built, and what went wrong. What its exercises replace is compiled alone, as
    they do it."""
    tree, stage = stage_tree(name), history().story.stage(name)
    where = shared_build.directory(tree)
    configured = shared_build.configure(tree, replaced(name), _tests(stage))
    targets = () if _has_programs(stage) or whole else (TESTS, *_rooms(tree))
    return where, _compiled(configured, where, False, targets)


def warnings(stages: tuple[str, ...], _: Context) -> Outcome:
    """Fails on the warnings that `./book test` tolerates in its `stages`. The last stage must also
    be free of warnings with g++."""
    outcomes = []
    for name in stages:
        where, complaint = _built_stage(name, whole=False)
        if complaint:
            return broken(complaint)
        outcomes.append(_without_warnings(where, reading.compiled_entries(where)))
    return combined([*outcomes, _last_stage_parsed_by("g++")])


def _last_stage_parsed_by(compiler: str) -> Outcome:
    where = stage_tree() / f"t-{compiler}"
    done = cmake.configure(where.parent, where, compiler=compiler)
    if not done.ok:
        return broken("CMake could not configure the tree:\n" + done.output)
    # The oracle's test includes a header that only a build generates.
    return _without_warnings(where, reading.entries(where, r"(?!raftpb_oracle_test\.)\w+"))


def _without_warnings(where: Path, entries: list[reading.Entry]) -> Outcome:
    found = [f"FAILED {where}\n{text}" for text in reading.diagnostics(where.parent, entries)]
    return of_errors(len(entries), found, "\n".join(found))


def every_source(_: Context) -> Outcome:
    """No source of any stage has a warning, including those that the stage's own check leaves out:
    the tests that it is not about, and programs."""
    wrong, count = [], 0
    for stage in reversed(story.load().stages):
        where, complaint = _built_stage(stage.name, whole=False)
        tree = where.parent
        built = "|".join([*_rooms(tree), r"explor\w+"])
        others = r"\w+_test_others" if _has_programs(stage) else rf"(?!(?:{built})\.)\w+(?<!_test)"
        entries = reading.compiled_entries(where)
        entries += [e for e in reading.entries(where, others, "code") if e not in entries]
        complaints = [complaint] if complaint else reading.diagnostics(tree, entries)
        wrong += [f"{stage.name}: {said}" for said in complaints]
        count += len(entries)
    return Outcome(count - len(wrong), len(wrong), "\n".join(wrong))


def _programs(where: Path) -> list[str]:
    """The test programs that were built."""
    return sorted(path.name for path in where.glob("*_test"))


def _rooms(tree: Path) -> list[str]:
    return [room for room in LIBRARIES if list(tree.glob(f"code/{room}/*.cpp"))]


def optimised_build(_: Context) -> Outcome:
    """Compiles the last stage's libraries with g++ -O2, for the checks that run real programs."""
    tree = stage_tree()
    rooms = tuple(_rooms(tree))
    complaint = _built(tree, tree / "t-optimised", targets=rooms, kind="RelWithDebInfo")
    return broken(complaint) if complaint else Outcome(len(rooms))


def optimised(_: Context) -> Outcome:
    """The last stage by g++, which readers have. Its rooms, without a warning by an optimiser that
    follows values: of variables that may not be set, of indexes out of bounds. It reads tests and
    programs, and each source of a room by itself, where an include that one lacks is missed."""
    tree, where = stage_tree(), stage_tree() / "t-optimised"
    rooms = _rooms(tree)
    if complaint := _built(tree, where, targets=tuple(rooms), kind="RelWithDebInfo"):
        return broken(complaint)
    each = tree / "t-each"
    done = cmake.configure(tree, each, werror=True, at_once=False)
    if not done.ok:
        return broken("CMake could not configure the tree:\n" + done.output)
    names = "|".join(rooms)
    read = [
        *reading.entries(where, rf"(?!(?:{names}|raftpb_oracle_test)\.)\w+"),
        *reading.entries(each, names),
    ]
    wrong = reading.diagnostics(tree, read)
    return Outcome(len(rooms) + len(read) - len(wrong), len(wrong), "\n".join(wrong))


def program(name: str) -> Path:
    """One of the last stage's programs, of what `optimised` has built."""
    tree = stage_tree()
    return programs.build(tree, tree / "t-optimised", name, werror=True, kind="RelWithDebInfo")


def unoptimised_program(name: str) -> Path:
    """Returns one of the programs that the check `last-build` has built."""
    return shared_build.program(stage_tree(), name)


def power_cuts(_: Context) -> Outcome:
    """Made-up members lose their power at every moment."""
    done = process.run([program("power_cuts"), str(POWER_CUTS)], timeout=900)
    found = re.search(r"(\d+) power cuts, and all", done.output)
    if not done.ok or not found:
        return Outcome(0, 1, done.output + "run it again: power_cuts 1 SEED")
    return Outcome(int(found[1]), 0, done.output)


def _clang_with(runtime: str) -> str:
    """Returns clang if it is installed with the runtime of a sanitizer, or else ""."""
    clang = cmake.quick_compiler()
    return clang if clang and _has_runtime(clang, runtime) else ""


def _sanitizing_compiler(runtime: str) -> str:
    return _clang_with(runtime) or "g++"


def _with_names(*options: str) -> str:
    """A sanitizer's options. By itself it looks for the symbolizer of its own version alone.
    Without one, a report names no function, and no suppression fits."""
    names = ("llvm-symbolizer-19", "llvm-symbolizer")
    found = next(filter(None, map(shutil.which, names)), None)
    return ":".join([*options, *([f"external_symbolizer_path={found}"] if found else [])])


def _sanitized(where: Path, targets: tuple[str, ...], fuzzers: bool = False) -> str:
    """Builds with both sanitizers, and returns the errors, if any. The fuzzers have their own
    build, because their instrumentation would slow down the tests."""
    compiler = fuzzing_compiler() if fuzzers else _sanitizing_compiler("asan")
    return _built(
        where.parent,
        where,
        compiler=compiler,
        targets=targets,
        sanitize="address,undefined",
        flags=f"-O0 {TRACED}",
        fuzz=fuzzers,
    )


def asan(_: Context) -> Outcome:
    """The last stage under AddressSanitizer and UndefinedBehaviourSanitizer, built by clang: the
    second compiler's warnings and the sanitizers' reports for the price of one build. Without
    clang, g++ does it, and there is no second opinion on warnings.
    """
    tree = stage_tree()
    where = tree / "t-asan"
    if complaint := _sanitized(where, (TESTS,)):
        return broken(complaint)
    env = SHORT | {"UBSAN_OPTIONS": "print_stacktrace=1"}
    env["ASAN_OPTIONS"] = _with_names("detect_leaks=1")
    programs = _programs(where)
    outcome = _tested(where, "asan", programs, env, sanitized=True)
    if not outcome.ok and NO_PTRACE in outcome.log:
        env["ASAN_OPTIONS"] = _with_names("detect_leaks=0")
        outcome = _tested(where, "asan", programs, env, sanitized=True)
        outcome.log = "leak detection is off: this system forbids ptrace\n" + outcome.log
    if _sanitizing_compiler("asan") == "g++":
        outcome.log = (
            f"built with g++: {cmake.QUICK} with its runtime is not installed\n" + outcome.log
        )
    return outcome


def fuzz(context: Context) -> Outcome:
    """Runs each fuzzer of the last stage."""
    if not fuzzing_compiler():
        return Outcome(skipped=NO_FUZZER)
    tree = stage_tree()
    fuzzers = [path.stem for path in sorted(tree.glob("code/**/*_fuzz.cpp"))]
    if complaint := _sanitized(tree / "t-fuzz", tuple(fuzzers), fuzzers=True):
        return broken(complaint)
    return combined(run_fuzzer(tree / "t-fuzz" / name, context) for name in fuzzers)


def fuzzing_compiler() -> str:
    return _clang_with("fuzzer")


def run_fuzzer(fuzzer: Path, context: Context, *corpus: str, runs: int = FUZZ_RUNS) -> Outcome:
    """Tries the same inputs in every run, however fast the machine is. With --only, it then
    searches for longer, with a time limit and with mutations that are not repeatable."""
    # The operands of comparisons include addresses, and a timer triggers reloads of the corpus.
    forms = [(f"-runs={runs}", "-use_cmp=0", "-reload=0"), *[LONG_FUZZING] * context.named]
    common = ("-seed=1", "-detect_leaks=0", f"-artifact_prefix={fuzzer.parent}/", *corpus)
    outcomes = []
    for flags in forms:
        env = {"ASAN_OPTIONS": _with_names()}
        done = process.run([fuzzer, *flags, *common], env=env, timeout=1800)
        heading = _heading(" ".join([fuzzer.name, *flags]), done.ok)
        outcomes.append(Outcome(int(done.ok), int(not done.ok), f"{heading}\n{done.output}"))
    return combined(outcomes)


def _has_runtime(clang: str, which: str) -> bool:
    """Debian has the runtime in a package of its own, and clang names a path in any case."""
    runtime = f"libclang_rt.{which}-{platform.machine()}.a"
    done = process.run([clang, f"-print-file-name={runtime}"], timeout=60)
    if Path(done.output.strip()).is_absolute() and Path(done.output.strip()).exists():
        return True
    done = process.run([clang, "-print-resource-dir"], timeout=60)
    return any(Path(done.output.strip()).glob(f"lib/*/{runtime}"))


def tsan(_: Context) -> Outcome:
    """The last stage's threads under ThreadSanitizer, then the stress tests again and again. Rooms
    that know no threads are compiled as far as the others use them; their tests can't race."""
    tree = stage_tree()
    where = tree / "t-tsan"
    programs = threaded(tree)
    how = {"compiler": _sanitizing_compiler("tsan"), "sanitize": "thread", "flags": f"-O0 {TRACED}"}
    if complaint := _built(tree, where, False, tuple(programs), **how):
        return broken(complaint)
    prefix = _fixed_addresses(where / programs[0])
    if prefix is None:
        return broken(LAYOUT_REMEDY)
    env = SHORT | {"TSAN_OPTIONS": _with_names("halt_on_error=1", f"suppressions={SUPPRESSED}")}
    outcome = _tested(where, "tsan", programs, env, prefix, sanitized=True)
    if not outcome.ok:
        return outcome
    program = where / "csp_test"
    done = process.run(
        [
            *prefix,
            program,
            "--gtest_filter=*Stress*",
            "--gtest_color=no",
            f"--gtest_repeat={STRESS_RUNS}",
        ],
        timeout=1200,
        env=env,
    )
    rounds = len(re.findall(r"^\[  PASSED  \] [1-9]", done.output, re.MULTILINE))
    log = f"$ csp_test, the stress tests, {STRESS_RUNS} rounds\n{done.output}"
    return combined([outcome, Outcome(rounds, STRESS_RUNS - rounds, log)])


def _fixed_addresses(program: Path) -> tuple[str, ...] | None:
    """Returns the command prefix with which ThreadSanitizer starts, or None if there is none.

    Some kernels randomise addresses more widely than ThreadSanitizer allows. `setarch -R` turns
    that off, but an ordinary Docker container forbids it."""
    if LAYOUT not in process.run([program, "--gtest_list_tests"], timeout=60).output:
        return ()
    prefix = ("setarch", platform.machine(), "-R")
    return prefix if shutil.which("setarch") and process.run([*prefix, "true"]).ok else None
