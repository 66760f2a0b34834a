"""Drawing a sample, and finding it again."""

import pytest

from book.common.refusal import Refusal
from book.lab.mutation import explained, records, report, selection
from book.lab.mutation.sampling import draw, quotas
from book.lab.mutation.selection import Options
from book.lab.mutation.verdict import KILLED, SURVIVED, Verdict
from weave import moved


def test_quotas_have_a_floor_and_divide_the_rest_in_proportion():
    assert quotas({"a": 600, "b": 300, "c": 2}, 40, 4) == {"a": 24, "b": 14, "c": 2}
    assert quotas({"a": 600, "b": 300, "c": 100}, 10, 0) == {"a": 6, "b": 3, "c": 1}


@pytest.mark.parametrize(("count", "at_least"), [(21, 0), (7, 4)])
def test_impossible_quotas_are_rejected(count, at_least):
    with pytest.raises(Refusal):
        quotas({"a": 10, "b": 10}, count, at_least)


@pytest.fixture
def population(mutant):
    return [mutant("wal" if n % 3 else "fs", n) for n in range(1, 301)]


def test_a_sample_depends_on_the_seed_and_not_on_the_order_of_the_sites(population):
    first = draw(population, 1, 30, 0).mutants
    assert first == draw(reversed(population), 1, 30, 0).mutants
    assert first != draw(population, 2, 30, 0).mutants


def test_a_replacement_is_the_next_mutant_of_the_same_module(population):
    sample = draw(population, 1, 30, 0)
    dropped = sample.mutants[0]
    sample.replace(dropped)
    assert set(sample.mutants) == set(draw(population, 1, 30, 0, {dropped.id}).mutants)
    assert sample.dropped == [dropped.id]


@pytest.fixture
def files(generate, monkeypatch, tmp_path):
    monkeypatch.setattr(records, "SAVED", tmp_path / "saved")
    monkeypatch.setattr(records, "WORKING", tmp_path / "working")
    return {"code/wal/x.cpp": "void f() {" + "".join(f"g({n});" for n in range(20)) + "}"}


def test_a_fresh_sample_does_not_repeat_a_saved_one(files):
    first, _ = selection.sample_of(Options(seed=1, count=10), files)
    first.write(records.SAVED)
    fresh, _ = selection.sample_of(Options(seed=2, count=10), files)
    assert len({*first.files, *fresh.files}) == 20


def test_a_saved_sample_is_found_in_changed_code_and_cannot_be_redrawn(files):
    record, _ = selection.sample_of(Options(count=5), files)
    record.write(records.SAVED)
    files["code/wal/x.cpp"] = "void e() { h(); h(); }\n" + files["code/wal/x.cpp"]
    assert {m.id for m in selection.sample_of(Options(), files)[1].mutants} == set(record.files)
    with pytest.raises(Refusal, match="has a saved sample"):
        selection.sample_of(Options(count=6), files)


def test_a_saved_sample_keeps_its_ids_when_files_and_functions_move(files, monkeypatch):
    files["code/wal/x.cpp"] = "void stays() { a(); } void leaves() { b(); } void Old::f() { c(); }"
    record, _ = selection.sample_of(Options(count=3), files)
    record.write(records.SAVED)
    table = moved.Moved(
        paths={"code/wal/x.cpp": "code/fs/x.cpp"}, functions={"wal::Old::f": "fs::New::g"}
    )
    monkeypatch.setattr(moved, "load", lambda: table)
    files = {
        "code/fs/a.cpp": "void stays() { a(); } void leaves() { b(); } void New::g() { c(); }",
        "code/fs/x.cpp": "void stays() { a(); }",
    }
    found = selection.sample_of(Options(), files)[1].mutants
    assert {m.id for m in found} == set(record.files)
    assert {m.original: m.file[-5] for m in found} == {"a();": "x", "b();": "a", "c();": "a"}
    (fresh,) = selection.sample_of(Options(seed=2, count=1), files)[1].mutants
    assert (fresh.file, fresh.original) == ("code/fs/a.cpp", "a();")

    files["code/fs/x.cpp"] = "void stays() { changed(); }"
    assert len(selection.sample_of(Options(), files)[1].mutants) == 2


def test_saved_samples_name_their_commits_and_contain_the_equivalent_mutants():
    assert all(record.commit for record in records.all_saved())
    saved = {name for record in records.all_saved() for name in record.files}
    assert report.equivalents().keys() <= saved


def test_a_sample_can_be_limited_to_one_operator_and_to_explained_functions(files, monkeypatch):
    files["code/wal/x.cpp"] = "void folded() { if (a) f(); }\nvoid shown() { if (b) g(); }"
    monkeypatch.setattr(explained, "lines_by_file", lambda _: {"code/wal/x.cpp": {2}})
    assert selection.sample_of(Options(count=1), files)[0].sites == 4, "constant is not a default"
    options = Options(count=2, operator="constant", only_explained=True)
    record, sample = selection.sample_of(options, files)
    assert {(m.original, m.mutated) for m in sample.mutants} == {("b", "true"), ("b", "false")}
    assert record.drawn_with == "--count 2 --at-least 0 --operator constant --explained"
    with pytest.raises(Refusal, match="there is no operator swap"):
        selection.validate(Options(operator="swap"), files)


def test_survivors_and_ids_select_from_the_stored_results(files):
    record, _ = selection.sample_of(Options(count=2), files)
    dead, alive = record.files
    record.verdicts = {dead: Verdict(KILLED, 1, 1, "t", "crash"), alive: Verdict(SURVIVED, 1, 1)}
    record.inputs = {dead: "a", alive: "b"}
    record.write(records.WORKING)
    read, sample = selection.sample_of(Options(), files)
    assert read == record
    assert [m.id for m in selection.chosen(Options(survivors=True), read, sample)] == [alive]
    assert [m.id for m in selection.chosen(Options(only=[dead]), read, sample)] == [dead]
    with pytest.raises(Refusal, match="is not a mutant of seed 1"):
        selection.chosen(Options(only=["wal-0"]), read, sample)
