"""Which checks each depth selects from the real registry."""

from dataclasses import replace

import pytest

from book.checks import budget, costs, registry, selection
from book.checks.commit import Commit
from book.checks.outcome import Check, Context, Depth
from book.checks.partition import Pool, turn_of
from book.common.refusal import Refusal
from book.exercises import model
from book.setup.needs import GROUPS
from weave import story

STORY = story.load()
CHECKS = registry.checks()
NAMES = {check.name for check in CHECKS}
POOL = selection.rotating(CHECKS)
TURNS = len(POOL.turns(budget.TURN))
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
compiler compiled breaks exam incidents pypi insertion pages catalogues chinese firefox paper"""


def named(*names):
    return set(selection.by_name(CHECKS, names).reasons)


def ci(number, *changed):
    """The checks of `./book test` and of `./book test --deep` at one commit."""
    head = Commit(number, changed)
    return [choose(CHECKS, STORY, head) for choose in (selection.for_test, selection.for_deep)]


@pytest.mark.parametrize("name", [*OTHERS.split(), *(f"stage-{s}" for s in STAGES.split())])
def test_every_established_name_selects_checks_that_all_runs(name):
    assert named(name) and named(name) <= set(selection.for_all(CHECKS).reasons)


def test_groups_cover_every_chapter_that_has_their_subject():
    assert named("exercises") == {f"exercises-{e.chapter}" for e in model.load_all() if not e.step}
    for prefix, directive in (("outputs", ".. run::"), ("breaks", ".. break-it::")):
        slugs = [c.slug for c in STORY.chapters if directive in (STORY.root / c.page).read_text()]
        assert slugs and {f"{prefix}-{slug}" for slug in slugs} <= named("outputs")
    assert named("chapter-log") == {"stage-LOG", "outputs-log", "breaks-log", "exercises-log"}


def test_an_unknown_name_gets_a_suggestion():
    with pytest.raises(Refusal, match="there is no check lnt — did you mean lint"):
        named("lnt")


def test_quick_considers_every_stage_and_exercise_and_deep_quick_the_rest():
    quick, deep = (set(selection.for_quick(CHECKS, is_deep).reasons) for is_deep in (False, True))
    assert named("exercises", "outputs-log", "stage-TOUR", "book", *LINTERS) <= quick
    assert named("breaks", "asan", "pages", "clang-tidy") <= deep and not quick & deep


@pytest.mark.parametrize("number", range(TURNS))
def test_what_every_ci_run_proves(number):
    test, deep = ci(number)
    first, second = set(test.reasons), set(deep.reasons)
    assert {f"stage-{STORY.last}", "scenes", "exercise-edits", "coverage", "glance"} <= first
    assert len(first & named("exercises")) == 2 and "exercises-channels" in first
    assert {"asan", "tsan", "cluster", "weave-tests", "site-tests", *LINTERS} <= second
    assert {f"stage-{name}" for name in STORY.names} <= first | second and not first & second
    assert set(deep.left_out) == NAMES - first - second
    for names in (first, first | second):
        assert all(set(check.needs) <= names for check in CHECKS if check.name in names)


@pytest.mark.parametrize("start", [0, TURNS**2 - 3])
def test_every_check_gets_its_turn_even_if_all_tools_keep_changing(start):
    changed = [own for check in CHECKS for own in check.own]
    runs = [ci(number, *changed) for number in range(start, start + 2 * TURNS - 1)]
    assert set(POOL.checks) <= {name for run in runs for part in run for name in part.reasons}


@pytest.mark.parametrize("turns", [7, 11, 13])
def test_no_turn_is_missed_if_ci_sees_only_every_nth_commit(turns):
    for step in range(1, 101):
        runs = 2 * turns - 1 if step == 1 else turns**3
        for start in range(0, turns**2, 5):
            seen = set()
            for run in range(runs):
                seen.add(turn_of(start + run * step, turns))
                if len(seen) == turns:
                    break
            assert len(seen) == turns, (step, start)


def test_the_three_most_recently_changed_chapters_run():
    files = ["exercises/leases/x/test.cpp", "README.md", "chapters/channels.rst"]
    files += [STORY.stage("MVCC").born[0], "chapters/apply.rst", "chapters/watch.rst"]
    reasons = ci(0, *files)[1].reasons
    assert {name for name, why in reasons.items() if why == "its chapter changed"} == {
        f"{kind}-{slug}"
        for kind in ("outputs", "exercises")
        for slug in ("leases", "mvcc", "apply")
    }


def test_a_check_whose_tools_changed_runs_ahead_of_its_turn():
    checks = [replace(c, cost=1) if c.name in ("wasm", "player") else c for c in CHECKS]

    def deep(number, *changed):
        return set(selection.for_deep(checks, STORY, Commit(number, changed)).reasons)

    for number in range(TURNS):
        assert {"wasm", "player"} <= deep(number, "tools/book/checks/player.py")
    assert any("player" not in deep(number) for number in range(TURNS))


def test_changed_tools_do_not_exceed_the_budget():
    changed = [own for check in CHECKS if not check.chapter for own in check.own]
    for number, turn in enumerate(POOL.turns(budget.TURN)):
        cost = POOL.cost(POOL.checks.keys() & ci(number, *changed)[1].reasons)
        assert cost <= max(budget.ROTATION, POOL.cost(turn) + budget.CHANGED)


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


@pytest.mark.parametrize(
    "name, problem",
    [
        ("book", "what ./book test always runs"),
        ("asan", "what ./book test --deep always runs"),
        ("pages", "the most expensive rotation of --deep"),
        ("exercises-log", "chapter log"),
    ],
)
def test_the_budget_check_fails_if_a_cost_grows_too_much(monkeypatch, name, problem):
    assert registry.within_budget(Context()).ok
    grown = costs.expected() | {name: 5000}
    monkeypatch.setattr(costs, "expected", lambda: grown)
    outcome = registry.within_budget(Context())
    assert not outcome.ok and f"FAILED {problem}:" in outcome.log


def test_a_chapter_that_does_not_fit_the_budget_is_left_to_deep():
    checks = [replace(c, cost=900) if c.name == "exercises-log" else c for c in CHECKS]
    for number in range(2 * len(STORY.chapters)):
        assert "exercises-log" not in selection.for_test(checks, STORY, Commit(number)).reasons


def test_linters_and_firefox_are_installed_only_for_runs_that_use_them():
    def packages(depth):
        return {need.name for c in CHECKS if c.depth is depth for need in GROUPS[c.tools]}

    assert not {"mypy", "clang-format-16"} & packages(Depth.TEST)
    assert not {"firefox-esr", "clang-tidy-16", "epubcheck"} & packages(Depth.DEEP)
