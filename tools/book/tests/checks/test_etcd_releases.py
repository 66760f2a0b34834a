"""The comparison with older releases of etcd, on made-up Go files."""

import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

from book.common.paths import ROOT
from book.etcd_source import go_tokens, older, source
from weave.etcd import links, releases

Compare = Callable[[dict[str, str], dict[str, str]], older.Comparison]
BODY = "() { lock(queue); flush(queue, disk) }"
DRAIN = f"func (s *box) drainAll{BODY}"


@pytest.fixture(scope="module")
def compare(tmp_path_factory: pytest.TempPathFactory) -> Compare:
    if not shutil.which("go"):
        pytest.skip("Go is not installed")
    parser = source.parser()

    def release(files: dict[str, str]) -> older.Release:
        root = tmp_path_factory.mktemp("release")
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(f"package p\n{text}\n")
        return older.Release(source.Source({one.name: one for one in root.iterdir()}, parser))

    return lambda new, old: older.Comparison(release(new), release(old))


@pytest.mark.parametrize(
    ("new", "old", "word"),
    [
        ("f(\n\ta, // why\n)", "f(a)", "same"),
        (
            "[]*pb.M{&pb.M{To: new(m.GetTerm()), T: t.Enum()}}",
            "[]pb.M{pb.M{To: m.Term, T: t}}",
            "same",
        ),
        ("s.GetCache()", "s.Cache", "differs"),
        ('log("a // b")', 'log("a // c")', "differs"),
        ('log("*a")', 'log("a")', "differs"),
        ("f(a*b)", "f(a&b)", ""),
        ("(a || b) && c", "a || b && c", ""),
        ("save(); send()", "send(); save()", ""),
        ("f(proto.Clone(s).(*pb.Snapshot))", "f(s)", ""),
        ("pb.M{Term: new(uint64(0))}", "pb.M{}", ""),
    ],
)
def test_code_is_compared_without_its_spelling(new: str, old: str, word: str) -> None:
    assert go_tokens.compare(new, old, {"GetTerm"}) == word


@pytest.mark.parametrize(
    ("old", "cell"),
    [
        ({"raft/b.go": DRAIN}, "same raft/b.go#L2"),
        ({"etcd/raft/a.go": "func (s *box) drainAll() {}"}, "differs etcd/raft/a.go#L2"),
        ({"etcd/pkg/c.go": DRAIN}, "same etcd/pkg/c.go#L2"),
        ({"etcd/pkg/c.go": "func (s *box) drainAll() { one(two, three, four) }"}, ""),
        ({"raft/a_linux.go": DRAIN, "raft/a_windows.go": DRAIN}, ""),
        ({"raft/a_nop.go": "func (s *box) drainAll() {}", "raft/a.go": DRAIN}, "same raft/a.go#L2"),
        ({"raft/a.go": "func drainAll() {}"}, ""),
        ({"raft/a.go": "func drain() {}"}, ""),
        ({"raft/a.go": f"func (s *box) empty{BODY}"}, ""),
        ({"raft/a.go": "func tick() {}"}, "absent"),
    ],
)
def test_a_function_is_followed_unless_in_doubt(
    compare: Compare, old: dict[str, str], cell: str
) -> None:
    both = compare({"raft/a.go": DRAIN}, old)
    assert both.function(both.pinned.every[0]) == cell


def test_flags_metrics_and_messages(compare: Compare) -> None:
    file = "etcd/server/embed/config.go"
    kept = """func f() {
        fs.Var(urls("x"), "urls", "")
        log("%x woke up at term %d")
        gauge(Opts{Namespace: "etcd", Subsystem: "disk", Name: "slow_total",})
    """
    new = 'fs.Bool("fast"); fs.Bool("gates"); log("wrote the big file"); log("queue is full") }'
    old = 'fs.Bool("experimental-fast"); log("wrote the file"); gauge(prefix + "lost_total") }'
    both = compare({file: kept + new}, {file: kept + old + '\n// "queue is full"'})
    assert [both.flag(name) for name in ("urls", "fast", "gates")] == ["yes", "experimental", "no"]
    metrics = (f"etcd_disk_{name}_total" for name in ("slow", "lost", "new"))
    assert list(map(both.metric, metrics)) == ["yes", "", "no"]
    messages = ("woke up at term 3", "wrote the big file", "queue is full")
    assert [both.message(text, file) for text in messages] == ["yes", "", "no"]


def test_verdicts_about_other_commits_are_not_shown(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "chapters").mkdir()
    with monkeypatch.context() as patch:
        patch.setattr(releases, "HEADER", [*releases.HEADER[:-1], "# another commit"])
        releases.record(tmp_path, {"flag --a": ["", "no"]})
    assert not releases.verdicts(tmp_path, "flag", "--a")
    releases.record(tmp_path, {"flag --a": ["", "no"]})
    assert releases.verdicts(tmp_path, "flag", "--a") == [releases.Verdict("3.5", "no")]


def test_the_record_and_the_texts_name_the_current_releases() -> None:
    assert releases.verdicts(ROOT, "flag", "--data-dir"), f"rewrite {releases.RECORD}"
    page = (ROOT / "docs/etcd-releases.rst").read_text("utf-8")
    assert all(one.tag in page for both in releases.OLDER.values() for one in both.values())
    for readme in ROOT.glob("README*.md"):
        assert f"etcd {links.PINNED['etcd'].tag}" in readme.read_text("utf-8")
