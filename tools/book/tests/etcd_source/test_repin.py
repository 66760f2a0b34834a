"""`./book repin` and the digests of the check `etcd-names`, on a small book and repository."""

import subprocess
from pathlib import Path

import pytest

from book.checks import etcd_names
from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.etcd_source import checkouts, ranges, references, repin, source
from weave.etcd import facts, links
from weave.etcd.links import PINNED

OLD = [f"statement{number}()" for number in range(1, 21)]
SHIFTED = ["added()", "added()", *OLD]
EDITED = [*SHIFTED[:6], "other()", *SHIFTED[7:]]  # replaces line 5 of OLD
PAGE, CATALOGUE = "chapters/a.rst", "locale/zh_CN/chapters/a.po"
FUNCTION = "docs/functions/node-run.rst"
# {N} is the number of the line that is line N in OLD.
BOOK = {
    PAGE: """See :etcd:`a
branch <{file}#L{4}-L{6}>`, :etcd:`{file}` and :etcd:`a call <{file}#L{12}>`.
`In 3.5 <https://github.com/etcd-io/etcd/blob/v3.5.0/raft/node.go#L4>`__.

.. on-slide::
   :show: 4-6

   Lines of a scene.

.. in-etcd::

   .. on-slide:: With 3 nodes
      :show: {3}-{5}
         {8}
      :mark: {5}

      All 3 agree.

   .. etcd-source:: node.run
      {file}#L{3}-L{9}
      :without: logs {6}-{7}

      At most 4 times.

.. etcd-walk:: A proposal

   goroutine: caller
   node.run {file}#L{5}: Starts.
     step {file}#L{15}-L{16} via f: Waits 5 seconds.
""",
    CATALOGUE: 'msgid ":etcd:`a <{file}#L{4}-L{6}>`"\nmsgstr "见:etcd:`甲 <{file}#L{4}-L{6}>`"\n',
    FUNCTION: """.. etcd-function:: node.run {file}#L{17}-L{20}

.. branch:: {17}-{18}
   :deciding: {17} {18}

   Waits 5 seconds.

.. branch:: {19}-{20}
""",
    references.NOTES: '["{file}"]\n"node.run {5}-{5} 1-2 votes" = "a#step-1-2"\n',
}
USES_OF_LINE_5 = {f"{PAGE}:{line}" for line in (2, 13, 15, 20, 28)} | {f"{references.NOTES}:2"}


def book_for(lines: list[str], file: str = "node.go") -> dict[str, str]:
    numbers = [0, *(lines.index(line) + 1 for line in OLD)]
    return {name: text.format(*numbers, file=file) for name, text in BOOK.items()}


def pins() -> str:
    return "\n".join(f'"{one.tag}", "{one.commit}"' for one in PINNED.values())


class Project:
    """A book whose pins name the tag v1 of a repository."""

    def __init__(self, root: Path, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root, self.upstream, self.monkeypatch = root, root / "upstream", monkeypatch
        self.upstream.mkdir()
        self.git("init", "--initial-branch=main")
        self.release(OLD, tag="v1")
        monkeypatch.setattr(checkouts, "CACHE", root / "cache")
        for key in PINNED:
            monkeypatch.setenv(f"BOOK_{key.upper()}_REPOSITORY", str(self.upstream))
        monkeypatch.setitem(PINNED, "etcd", checkouts.resolve("etcd", "main"))
        self.pin("v1")
        for name, text in {**book_for(OLD), repin.PINS: pins()}.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text)
        assert not self.failures(rewrite=True)

    def git(self, *arguments: str) -> str:
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org", *arguments]
        return subprocess.check_output(command, cwd=self.upstream, text=True).strip()

    def release(self, lines: list[str], file: str = "node.go", tag: str = "v2") -> None:
        (self.upstream / "node.go").unlink(missing_ok=True)
        (self.upstream / file).write_text("\n".join(lines) + "\n")
        self.git("add", "--all")
        self.git("commit", "--no-verify", "-m", tag)
        self.git("tag", "-m", tag, tag)

    def pin(self, tag: str) -> None:
        self.monkeypatch.setitem(PINNED, "raft", checkouts.resolve("raft", tag))
        self.monkeypatch.setattr(facts, "HEADER", [f"# {tag}"])

    def add(self, page: str) -> None:
        (self.root / "chapters/b.rst").write_text(page)
        assert not self.failures(rewrite=True)

    def move(self) -> None:
        repin.run(self.root, {"raft": "v2"}, True, [])
        assert f'"v2", "{self.git("rev-parse", "HEAD")}"' in (self.root / repin.PINS).read_text()
        self.pin("v2")

    def texts(self, *more: str) -> dict[str, str]:
        return {name: (self.root / name).read_text() for name in (*BOOK, *more)}

    def failures(self, rewrite: bool = False, offline: bool = False) -> set[str]:
        etcd = None if offline else source.Source(checkouts.pinned(), Path("no-parser"))
        linked = [one for one in references.in_book(self.root) if one.link.first]
        return places(etcd_names.verify(self.root, [], etcd, linked, rewrite).log)


def places(output: str) -> set[str]:
    return {line.partition(": ")[0] for line in output.splitlines() if "#L" in line}


@pytest.fixture
def project(tmp_path, monkeypatch):
    return Project(tmp_path, monkeypatch)


@pytest.mark.parametrize(
    "lines, file",
    [
        (SHIFTED, "node.go"),
        (SHIFTED, "loop.go"),
        ([*OLD[:2], "before()", *OLD[2:9], "after()", *OLD[9:]], "node.go"),
        (OLD[9:] + OLD[:9], "node.go"),
    ],
    ids=["shifted", "renamed", "adjacent", "reordered"],
)
def test_moved_code_is_renumbered_everywhere_and_needs_no_acceptance(project, capsys, lines, file):
    project.release(lines, file)
    project.move()
    assert project.texts() == book_for(lines, file)
    report = capsys.readouterr().out
    assert " 0 changed or gone" in report
    assert (f"node.go is now {file}" in report) == (file != "node.go")
    assert not project.failures(rewrite=True)


def test_without_write_the_drift_is_only_reported(project, capsys):
    before = project.texts(facts.RECORD, repin.PINS)
    project.release(EDITED)
    repin.run(project.root, {}, False, [])
    report = capsys.readouterr().out
    assert places(report) == USES_OF_LINE_5
    assert "node.go#L5 changed; now node.go#L7\n    -statement5()\n    +other()\n" in report
    assert f"v1 -> {project.git('rev-parse', 'HEAD')[:12]}" in report
    assert project.texts(facts.RECORD, repin.PINS) == before


def test_a_changed_branch_of_a_function_page_is_reported(project, capsys):
    project.release([*OLD[:18], "other()", *OLD[19:]])
    repin.run(project.root, {"raft": "v2"}, False, [])
    assert places(capsys.readouterr().out) == {f"{FUNCTION}:1", f"{FUNCTION}:8"}


def test_changed_text_fails_until_each_range_is_accepted(project):
    project.release(EDITED)
    project.move()
    assert project.texts() == book_for(SHIFTED)
    assert project.failures(rewrite=True) == project.failures(offline=True) == USES_OF_LINE_5
    with pytest.raises(Refusal, match="not verified against the current pins"):
        project.move()
    with pytest.raises(Refusal, match="not a recorded range"):
        repin.run(project.root, {}, False, ["node.go:7"])
    repin.run(project.root, {}, False, ["node.go#L7", "node.go#L5-L7", "node.go#L5-L11"])
    assert project.failures(rewrite=True) == {f"{PAGE}:2"}
    repin.run(project.root, {}, False, ["node.go#L6-L8"])
    assert project.failures() == project.failures(offline=True) == set()


def test_editing_only_the_pins_fails_even_after_rewrites(project):
    project.release(EDITED[2:])
    project.pin("v2")
    for rewrite in (False, True, True):
        assert project.failures(rewrite) == USES_OF_LINE_5
        with pytest.raises(Refusal, match="undo any edit"):
            project.move()
    assert project.failures(offline=True) == USES_OF_LINE_5
    project.pin("v1")
    assert not project.failures(rewrite=True)


def test_a_deleted_line_fails_until_its_reference_is_corrected(project, capsys):
    project.release(OLD[:11] + OLD[12:])
    project.move()
    assert f"{PAGE}:2: node.go#L12 is gone" in capsys.readouterr().out
    assert project.failures(rewrite=True) == {f"{PAGE}:2"}
    with pytest.raises(Refusal, match="is gone"):
        repin.run(project.root, {}, False, ["node.go#L12"])
    (project.root / PAGE).write_text(project.texts()[PAGE].replace("#L12", "#L11"))
    assert project.failures(offline=True) == {f"{PAGE}:2"}
    assert not project.failures(rewrite=True)


def test_a_range_that_moves_onto_a_deleted_one_is_accepted_after_the_correction(project):
    project.add("See :etcd:`the next line <node.go#L13>`.\n")
    project.release(OLD[:11] + OLD[12:])
    project.move()
    with pytest.raises(Refusal, match="is gone"):
        repin.run(project.root, {}, False, ["node.go#L12"])
    (project.root / PAGE).write_text(project.texts()[PAGE].replace("#L12", "#L11"))
    repin.run(project.root, {}, False, ["node.go#L12"])
    assert not project.failures(rewrite=True)


def test_a_changed_line_is_followed_without_its_new_neighbours(project):
    project.release([*OLD[:11], "before()", "statement12(more)", "after()", *OLD[12:]])
    project.move()
    assert "<node.go#L13>" in project.texts()[PAGE]


def test_a_changed_body_is_reported_and_fails_no_check(project, capsys):
    code = ["func a() {", "\tcopy()", "}", "func b() {", "\tkeep()", "}"]
    project.release(OLD + code, tag="v1.1")
    project.pin("v1.1")
    (project.root / repin.PINS).write_text(pins())
    project.add("See :etcd:`a <node.go#L21>`\nand :etcd:`b <node.go#L24>`.\n")
    project.release([*SHIFTED, code[0], "\tshare()", *code[2:]])
    project.move()
    report = capsys.readouterr().out
    assert places(report) == {"chapters/b.rst:1"} and "-\tcopy()\n    +\tshare()" in report
    assert not project.failures(rewrite=True)


def test_a_flag_that_vanished_is_reported_where_a_page_names_it(project, monkeypatch, capsys):
    flags = [f'fs.UintVar(&n, "{name}", 5, "")' for name in ("max-snapshots", "max-wals")]
    (project.upstream / "server/embed").mkdir(parents=True)
    project.release(flags, "server/embed/config.go", "v1.1")
    monkeypatch.setitem(PINNED, "etcd", checkouts.resolve("etcd", "v1.1"))
    project.add("Set ``--max-wals``\nand ``--max-snapshots=5``.\n")
    project.release(flags[1:], "server/embed/config.go")
    repin.run(project.root, {"etcd": "v2"}, False, [])
    found = [line for line in capsys.readouterr().out.splitlines() if "the flag" in line]
    assert found == ["chapters/b.rst:2: the flag --max-snapshots is gone"]


def test_the_lines_of_a_deleted_file_cannot_be_accepted(project, capsys):
    project.release(["unrelated()"], "other.go")
    project.move()
    assert f"{PAGE}:2: node.go is gone" in capsys.readouterr().out
    with pytest.raises(Refusal, match="etcd has no lines"):
        repin.run(project.root, {}, False, ["node.go#L12"])


def test_the_textual_search_finds_every_range_that_docutils_finds_in_the_real_book():
    rows = map(str.split, facts.recorded(ROOT))
    parsed = {links.parse(row[1]) for row in rows if row[0] in ("link", "function")}
    assert parsed
    assert {link for link in parsed if link.first} <= {row.link for row in ranges.recorded(ROOT)}
