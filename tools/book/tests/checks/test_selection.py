"""Which checks each depth selects from the real registry."""

import pytest

from book.checks import first_checks, registry, selection
from book.checks.outcome import Check, Depth
from book.checks.partition import Pool
from book.common.refusal import Refusal
from book.exercises import model
from book.setup.needs import GROUPS
from weave import story

STORY = story.load()
CHECKS = registry.checks()
NAMES = {check.name for check in CHECKS}
LINTERS = {"ruff", "mypy", "eslint", "prettier", "clang-format"}
# The names that `./book test --list` printed at commit a0ba98ca. Scripts and pages use them.
STAGES = """TOUR CHANNEL SELECT_NAIVE SELECT CONTEXT FRONT_DOOR RUN_LOOP MESSAGES LOG STORAGE QUORUM
ELECTION REPLICATION COMMIT READY SCENARIO PREVOTE READ_INDEX TRANSFER SNAPSHOT MEMBERSHIP JOINT
ASYNC_STORAGE DISK WAL SNAPSHOT_FILES RESTART TRANSPORT SERVER THREE_PROCESSES SEAT MVCC APPLY
DATABASE_FILE API LEASE WATCH"""
OTHERS = """lint clang-format ruff mypy eslint prettier prose coverage outputs exercises scenes book
links glance equal weave-tests command-tests installed site-tests grading own clang-tidy
every-source optimised asan fuzz tsan exploration simulation power-cuts cluster outages update seat
hashkv api api-clients api-faults conformance etcd-files etcd-peers etcd-names wasm player verdicts
compiler compiled breaks exam incidents pages catalogues chinese firefox paper"""


def named(*names):
    return set(selection.by_name(CHECKS, names).reasons)


@pytest.mark.parametrize(
    "name", [*OTHERS.split(), "budget", *(f"stage-{s}" for s in STAGES.split())]
)
def test_every_established_name_selects_checks_that_all_runs(name):
    assert named(name) and named(name) <= set(selection.for_all(CHECKS).reasons)


def test_groups_cover_every_chapter_that_has_their_subject():
    of_chapters = {f"exercises-{e.chapter}" for e in model.load_all() if not e.step}
    assert named("exercises") == of_chapters | {"exercises-prompt"}
    for prefix, directive in (("outputs", ".. run::"), ("breaks", ".. break-it::")):
        slugs = [c.slug for c in STORY.chapters if directive in (STORY.root / c.page).read_text()]
        assert slugs and {f"{prefix}-{slug}" for slug in slugs} <= named("outputs")
    assert named("chapter-log") == {
        "stage-LOG",
        "story-log",
        "repairs-log",
        "outputs-log",
        "breaks-log",
        "exercises-log",
    }


def test_an_unknown_name_gets_a_suggestion():
    with pytest.raises(Refusal, match="there is no check lnt — did you mean lint"):
        named("lnt")


def test_quick_considers_every_stage_and_exercise_and_deep_quick_the_rest():
    quick, deep = (set(selection.for_quick(CHECKS, is_deep).reasons) for is_deep in (False, True))
    usual = named("exercises", "outputs-log", "stage-TOUR", "book", *LINTERS)
    assert usual - quick == {"exercises-prompt"} <= deep  # it builds the server for WebAssembly
    assert named("cluster", "command-tests", "prompt") <= deep and not quick & deep


def test_what_every_ci_run_proves():
    test, deep = (selection.for_depth(CHECKS, depth) for depth in (Depth.TEST, Depth.DEEP))
    first, second = set(test.reasons), set(deep.reasons)
    assert {f"stage-{STORY.last}", "scenes", "exercise-edits", "coverage", "glance"} <= first
    assert len(first & named("exercises")) == 2 and "exercises-channels" in first
    assert {"cluster", "catalogues", *LINTERS} <= second
    assert {"weave-tests", "site-tests"} <= second
    assert {"conformance", "failure-page"} <= second
    beside = {"complete-site", "pages", "command-tests", "worksheet", "exploration"}
    assert beside <= set(selection.for_quick(CHECKS, deep=True).reasons) - second
    assert "story-replication" in named("stories") <= second
    assert {f"stage-{name}" for name in STORY.names} <= first | second and not first & second
    assert set(deep.left_out) == NAMES - first - second
    for names in (first, first | second):
        assert all(set(check.needs) <= names for check in CHECKS if check.name in names)


def test_the_sample_of_first_checks_has_every_kind_of_compiled_exercise():
    kinds = {model.find(name).kind for name in first_checks.SAMPLE}
    assert kinds == {exercise.kind for exercise in first_checks.compiled_exercises()}


def test_checks_share_an_expensive_prerequisite_instead_of_repeating_it():
    checks = [
        Check("packs", "", None, (), cost=500),
        *(Check(name, "", None, (), cost=50, needs=("packs",)) for name in "ab"),
        Check("other", "", None, (), cost=100),
    ]
    assert Pool(checks).divide(2) == [{"packs", "a", "b"}, {"other"}]


@pytest.mark.parametrize("count", [1, 2, 6])
def test_shards_cover_everything_and_contain_their_prerequisites(count):
    shards = [set(selection.for_all(CHECKS, f"{i + 1}/{count}").reasons) for i in range(count)]
    assert set().union(*shards) == NAMES
    assert all(set(c.needs) <= shard for shard in shards for c in CHECKS if c.name in shard)


def test_order_is_kept_across_checks_that_do_not_run():
    ordered = {c.name: c.after for c in selection.runnable(CHECKS, ["book", "pages"])}
    assert ordered == {"book": (), "pages": ("book",)}


def test_linters_and_firefox_are_installed_only_for_runs_that_use_them():
    def packages(depth):
        return {need.name for c in CHECKS if c.depth is depth for need in GROUPS[c.tools]}

    assert "clang-format-16" not in packages(Depth.TEST)
    assert not {"firefox-esr", "clang-tidy-19", "epubcheck"} & packages(Depth.DEEP)


def test_the_checks_of_a_change_of_prose_need_no_compiler():
    chosen = [check for check in CHECKS if check.name in named("text")]
    assert {check.name for check in chosen} == set(selection.TEXT)
    packages = {need.name for check in chosen for need in GROUPS[check.tools]}
    assert packages == {"unifdef", "doxygen", "node"}
