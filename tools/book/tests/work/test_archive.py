"""Tests exporting the reader's work as a zip file, and merging an import with local answers."""

import json
import zipfile

import pytest

from book.common.refusal import Refusal
from book.exercises import loop, model, progress, workspace
from book.grading import copies
from book.grading.submissions import Submission, find
from book.project import handed_in
from book.tests.samples import hunt_toml
from book.work import archive

CODE = "code/base/check.hpp"
TOML = hunt_toml(
    fails_with="should stop",
    why="The check lets everything pass.",
    file=CODE,
    find="((condition) ? void()",
    bug="((condition) || true ? void()",
    name="it stops always",
    buggy="((condition) && false ? void()",
)
ID = "life-of-a-put/say-why"
BOTH = {"answer": "broken invariant: X\n", "code": "// mine\n"}


@pytest.fixture
def hunt(tmp_path, monkeypatch):
    practice = tmp_path / "practice"
    for module in (model, progress, archive):
        monkeypatch.setattr(module, "PRACTICE", practice)
    monkeypatch.setattr(progress, "PROGRESS", practice / "progress.json")
    path = tmp_path / "exercises" / ID
    path.mkdir(parents=True)
    (path / "exercise.toml").write_text(TOML)
    (path / "brief.rst").write_text("Find it.\n")
    (path / "test.cpp").write_text("// a test\n")
    monkeypatch.setattr(model.load_all, "__defaults__", (tmp_path / "exercises",))
    return model.load(path)


def passes(exercise):
    progress.record_check(exercise, True, workspace.readers_files(exercise))


def page(file, state="passed", passed=None, **texts):
    """A zip as a page saves it: see tests/exercises/work.test.mjs."""
    marks = {"exercises": {ID: {"state": state, "hints": 2, "tries": 3}}}
    if passed:
        marks["exercises"][ID]["passed"] = [progress.checksum(passed)]
    with zipfile.ZipFile(file, "w") as zipped:
        for name, text in (texts or BOTH).items():
            zipped.writestr(f"practice/{ID}/{CODE if name == 'code' else 'answer.txt'}", text)
        zipped.writestr("practice/progress.json", json.dumps(marks))
    return file


def test_an_import_from_a_page_includes_the_progress(hunt, tmp_path):
    archive.read(page(tmp_path / "page.zip"))
    assert (hunt.workspace / CODE).read_text() == "// mine\n"
    assert (hunt.workspace / "BRIEF.txt").exists()
    marks = progress.load()["exercises"][ID]
    assert (marks["state"], marks["hints"], marks["tries"]) == ("passed", 2, 3)


def test_a_zip_is_imported_whatever_the_case_of_its_extension(hunt, tmp_path):
    archive.read(page(tmp_path / "WORK.ZIP"))
    assert (hunt.workspace / CODE).read_text() == "// mine\n"


def test_an_export_can_be_imported_and_graded(hunt, tmp_path, capsys):
    loop.start(hunt)
    with pytest.raises(Refusal, match="there is no work to export"):
        archive.write(None)
    (hunt.workspace / CODE).write_text("// mine\n")
    passes(hunt)
    uploads = tmp_path / "handed-in"
    uploads.mkdir()
    archive.write(uploads / "ann.zip")
    [ann] = find(uploads)
    assert (ann.name, copies.ids(ann, [hunt])) == ("ann", {ID})
    before = {p: p.read_bytes() for p in hunt.workspace.rglob("*") if p.is_file()}
    capsys.readouterr()
    archive.read(uploads / "ann.zip")
    assert "contains nothing new" in capsys.readouterr().out
    assert {p: p.read_bytes() for p in hunt.workspace.rglob("*") if p.is_file()} == before


def test_a_replaced_answer_is_backed_up(hunt, tmp_path):
    loop.start(hunt)
    archive.read(page(tmp_path / "page.zip", "started"))
    local = hunt.workspace / CODE
    assert local.read_text() == "// mine\n"
    assert not list(hunt.workspace.rglob("*.bak"))  # an unchanged starter needs no backup
    local.write_text("// later\n")
    archive.read(tmp_path / "page.zip")
    assert local.read_text() == "// mine\n"
    assert local.with_name("check.hpp.bak").read_text() == "// later\n"


def test_a_solved_local_answer_is_not_replaced(hunt, tmp_path):
    loop.start(hunt)
    local = hunt.workspace / CODE
    local.write_text("// solved\n")
    passes(hunt)
    for _ in range(2):
        archive.read(page(tmp_path / "page.zip", "started"))
    assert local.read_text() == "// solved\n"
    assert [p.read_text() for p in local.parent.glob("*.bak*")] == ["// mine\n"]
    assert progress.state(hunt) == "passed"


def listed(capsys):
    capsys.readouterr()
    loop.list_exercises()
    return capsys.readouterr().out.splitlines()[0]


def test_the_list_and_the_export_name_an_answer_that_was_edited_since_it_passed(hunt, capsys):
    loop.start(hunt)
    (hunt.workspace / CODE).write_text("// solved\n")
    passes(hunt)
    for text, is_edited in (("// spoiled\n", True), ("// solved\r\n", False)):
        (hunt.workspace / CODE).write_text(text)
        assert listed(capsys).endswith("edited since it passed" if is_edited else "✓ solved")
        archive.write(None)
        assert (ID in capsys.readouterr().err) == is_edited
        assert progress.state(hunt) == "passed"


def test_listing_a_solved_answer_generates_no_tree(hunt, capsys, monkeypatch):
    loop.start(hunt)
    passes(hunt)
    monkeypatch.setattr(workspace, "tree", lambda stage: pytest.fail(f"generated {stage}"))
    assert listed(capsys).endswith("✓ solved")


def test_a_record_without_checksums_stays_solved(hunt, tmp_path, capsys):
    loop.start(hunt)
    (hunt.workspace / CODE).write_text("// solved\n")
    progress.note(hunt, state="passed")
    assert listed(capsys).endswith("✓ solved")
    archive.write(None)
    assert not capsys.readouterr().err


@pytest.mark.parametrize("has_checksums", [True, False])
def test_an_edited_answer_does_not_replace_a_solved_one(hunt, tmp_path, capsys, has_checksums):
    loop.start(hunt)
    (hunt.workspace / CODE).write_text("// solved\n")
    if has_checksums:
        passes(hunt)
    progress.note(hunt, state="passed")
    archive.read(page(tmp_path / "page.zip", passed={CODE: "// before the edit\n"}))
    assert (hunt.workspace / CODE).read_text() == "// solved\n"
    assert listed(capsys).endswith("✓ solved")


def test_a_solved_answer_without_checksums_replaces_an_edited_one(hunt, tmp_path, capsys):
    loop.start(hunt)
    passes(hunt)
    (hunt.workspace / CODE).write_text("// spoiled\n")
    archive.read(page(tmp_path / "page.zip"))
    assert (hunt.workspace / CODE).read_text() == "// mine\n"
    assert listed(capsys).endswith("✓ solved")


def test_the_checksum_of_an_answer_is_the_pages():
    assert progress.checksum({"answer.txt": "123456789"}) == "cbf43926"  # as in marks.test.mjs


REPAIR = "practice/.browser/edits/log-0a1b2c3d.json"
EARLIER = f"practice/.browser/restore/{ID}/001-0a1b2c3d.json"


def contents(file):
    with zipfile.ZipFile(file) as zipped:
        return {name: zipped.read(name).decode() for name in zipped.namelist()}


def zipped_as(file, files):
    with zipfile.ZipFile(file, "w") as zipped:
        for path, text in files.items():
            zipped.writestr(path, text)
    return file


@pytest.mark.parametrize("has_answer", [True, False])
def test_an_export_has_everything_that_was_imported(hunt, tmp_path, has_answer):
    lists = {"compiled": ["0a1b2c3d", "ffe01234"], "passed": ["0a1b2c3d"]}
    files = contents(page(tmp_path / "page.zip")) if has_answer else {}
    files |= {REPAIR: '"修复"', EARLIER: "{}", "practice/.browser/break-it/1.json": "{}"}
    marks = {"practice/progress.json": json.dumps({"exercises": {ID: lists}})}
    for _ in range(2):
        archive.read(zipped_as(tmp_path / "page.zip", files | marks))
    archive.write(tmp_path / "out.zip")
    exported = contents(tmp_path / "out.zip")
    entry = json.loads(exported["practice/progress.json"])["exercises"][ID]
    assert {name: entry[name] for name in lists} == lists
    assert exported | marks == files | marks


def test_a_second_import_keeps_the_repair_that_it_replaces(hunt, tmp_path):
    for text in ("first", "second"):
        archive.read(zipped_as(tmp_path / "page.zip", {REPAIR: text}))
    assert (tmp_path / f"{REPAIR}.bak").read_text() == "first"
    archive.write(tmp_path / "out.zip")
    exported = contents(tmp_path / "out.zip")
    assert (exported[REPAIR], len(exported)) == ("second", 2)


def test_an_oversized_repair_stops_the_whole_import(hunt, tmp_path):
    files = contents(page(tmp_path / "page.zip")) | {REPAIR: "x" * 1_000_001}
    with pytest.raises(Refusal, match="at most 1000 kB"):
        archive.read(zipped_as(tmp_path / "page.zip", files))
    assert not (tmp_path / "practice").exists()


def test_an_invalid_archive_changes_nothing(hunt, tmp_path, capsys):
    (tmp_path / "no.zip").write_text("no")
    page(tmp_path / "marks.zip")
    with zipfile.ZipFile(tmp_path / "empty.zip", "w") as zipped:
        zipped.writestr("else/where.txt", "")
    with zipfile.ZipFile(tmp_path / "broken.zip", "w") as zipped:
        zipped.writestr(f"practice/{ID}/answer.txt", "x")
        zipped.writestr("practice/progress.json", "{")
    for name, message in {
        "gone.zip": "does not exist",
        "no.zip": "can't be unpacked",
        "empty.zip": "contains no exercise",
        "broken.zip": "is not a valid progress file",
    }.items():
        with pytest.raises(Refusal, match=message):
            archive.read(tmp_path / name)
    page(tmp_path / "half.zip", answer="broken invariant: X\n")
    archive.read(tmp_path / "half.zip")
    assert "was not imported" in capsys.readouterr().err
    assert not hunt.workspace.exists()


@pytest.mark.filterwarnings("ignore:Duplicate name")
@pytest.mark.parametrize("read", [archive.read, lambda file: handed_in.read(file, None)])
def test_a_zip_with_two_versions_of_a_file_is_refused(hunt, tmp_path, read):
    file = tmp_path / "work.zip"
    with zipfile.ZipFile(file, "w") as zipped:
        for text in ("// first\n", "// second\n"):
            zipped.writestr(f"practice/{ID}/{CODE}", text)
    with pytest.raises(Refusal, match=f"{CODE} twice"):
        read(file)
    assert not hunt.workspace.exists()


@pytest.mark.parametrize(
    "landmark, offset",
    [(b"// mine", 0), (b"practice/", 0), (b"PK\x01\x02", 33)],
    ids=["an answer", "a path", "the length of a comment"],
)
def test_a_zip_with_a_flipped_bit_is_neither_imported_nor_graded(hunt, tmp_path, landmark, offset):
    file = page(tmp_path / "page.zip")
    data = bytearray(file.read_bytes())
    data[data.index(landmark) + offset] ^= 1
    file.write_bytes(data)
    with pytest.raises(Refusal, match="can't be unpacked"):
        archive.read(file)
    assert not (tmp_path / "practice").exists()
    with copies.opened(Submission("ann", file)) as work:
        assert not work.ids([hunt]) and "can't be unpacked" in work.unopened_archives()[0]
