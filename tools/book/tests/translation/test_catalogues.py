"""Tests writing, merging and checking translation catalogues."""

import subprocess
import sys
from dataclasses import replace

import pytest

from book.common.paths import ROOT
from book.common.refusal import Refusal
from book.translation import catalogues, faults, sources
from book.translation.catalogues import Entry
from book.translation.faults import Term

ENGLISH = "A leader has five numbers. It sorts them, and takes the one in the middle."
CHINESE = "领导者有五个数字。它把数字排好，取中间的那个。"
TERMS = [Term("leader", ("领导者",), ("领导人",))]


@pytest.fixture
def locale_dir(tmp_path):
    locale_dir = tmp_path / "zh_CN"
    locale_dir.mkdir()
    (locale_dir / "edition.toml").write_text('name = "中文"\nfolder = "zh"\npages = []\n', "utf-8")
    return locale_dir


def translate(*arguments):
    command = [sys.executable, "-m", "book", "translate", "--check", *map(str, arguments)]
    done = subprocess.run(command, cwd=ROOT / "tools", capture_output=True, text=True)
    return done.returncode, done.stdout + done.stderr


def test_the_check_reports_an_error_until_it_is_fixed(locale_dir):
    file = locale_dir / "page.po"
    file.write_text(f'msgid "{ENGLISH}"\nmsgstr "{CHINESE.replace("，", ",")}"\n', encoding="utf-8")
    code, output = translate(file)
    assert code == 1 and "page.po:9: a half-width mark: 好," in output
    file.write_text(file.read_text("utf-8").replace("好,", "好，"), encoding="utf-8")
    code, output = translate(file)
    assert code == 0 and output.strip().endswith("page.po: 100 %")
    assert file.read_text("utf-8").splitlines()[-6:] == [
        'msgid ""',
        '"A leader has five numbers. "',
        '"It sorts them, and takes the one in the middle."',
        'msgstr ""',
        '"领导者有五个数字。"',
        '"它把数字排好，取中间的那个。"',
    ]


def test_a_copy_of_the_english_counts_only_with_the_flag_same():
    copied = Entry(ENGLISH, translation=ENGLISH)
    assert catalogues.share([copied]) == 0
    assert catalogues.share([replace(copied, same=True)]) == 100


def test_a_changed_text_has_an_outdated_translation_until_it_is_changed_back(locale_dir):
    known = [Entry(ENGLISH, translation=CHINESE), Entry("Step 1", translation="第 1 步")]
    changed = ENGLISH.replace("five", "seven")
    merged = catalogues.merge(known, [Entry(changed), Entry("Step 2")])
    catalogues.write(locale_dir / "page.po", "zh_CN", merged)
    older, step = catalogues.read(locale_dir / "page.po")
    assert (older.translation, older.is_outdated, older.previous) == (CHINESE, True, ENGLISH)
    assert not step.translation
    assert catalogues.merge([older], [Entry(ENGLISH)]) == known[:1]


def test_a_new_text_does_not_take_the_translation_of_an_unchanged_one():
    known = [Entry(ENGLISH, translation=CHINESE)]
    new, _ = catalogues.merge(known, [Entry(ENGLISH.replace("leader", "voter")), Entry(ENGLISH)])
    assert not new.translation


def test_every_field_survives_writing_and_reading(locale_dir):
    entries = [
        Entry(
            'He said "no". A \\ stays.', "a hint", True, translation="他说“不”。", comments=("why",)
        ),
        Entry("{n} line", context="code", plural="{n} lines", translation="{n} 行"),
        Entry("Ready", translation="Ready", same=True),
    ]
    catalogues.write(locale_dir / "page.po", "zh_CN", entries)
    assert catalogues.read(locale_dir / "page.po") == entries
    assert catalogues.table(locale_dir / "page.po")["code\x04{n} line"] == "{n} 行"


@pytest.mark.parametrize(
    "english, chinese, fault",
    [
        ("Call ``step``.", "调用 ``step``。", None),
        ("A :term:`channel` is *shared*.", ":term:`通道 <channel>`是*共用*的。", None),
        ("It has 5,000 bytes, 1.5 MiB.", "有 5,000 字节，1.5 MiB。", None),
        ("See `Find it`_ for (1 2 3).", "(1 2 3) 见`找出它 <Find it_>`__。", None),
        ("See :chapter:`log`.", "见:chapter:`ready`。", "links: lost :chapter:`log`"),
        ("A :term:`channel`.", ":term:`通道`。", "links: lost :term:`channel`"),
        ("`It <https://a.example>`__", "`它 <https://b.example>`__", "links: lost <https://a"),
        ("{count} tests", "{number} 个测试", "placeholders: lost {count}"),
        ("It is *shared*.", "它是*共用的。", "markup: "),
        ("Yes, it is.", "是的,对。", "a half-width mark: 的,"),
        ("The leader waits.", "领导人在等。", "term: leader is 领导者, never 领导人"),
    ],
)
def test_faults(english, chinese, fault):
    found = list(faults.faults(Entry(english, translation=chinese), TERMS))
    assert found[0].startswith(fault) if fault else not found


@pytest.mark.parametrize(
    "english, chinese, note",
    [
        ("It is labelled ``loop``.", "它标为“循环”。", "code: lost ``loop``"),
        ("It returns.", "``step`` 返回。", "code: the English has no ``step``"),
        ("It has 10 million states.", "它有一千万个状态。", "numbers: lost 10"),
    ],
)
def test_different_code_or_digits_are_a_note(english: str, chinese: str, note: str) -> None:
    entry = Entry(english, translation=chinese)
    assert not list(faults.faults(entry, TERMS))
    assert list(faults.warnings(entry, TERMS)) == [note]


def test_a_number_after_a_line_break_in_a_picture_is_read_whole():
    def found(chinese):
        entry = Entry(r"length\n1,024", plain=True, translation=chinese)
        return list(faults.warnings(entry, TERMS))

    assert found(r"长度\n1,024") == []
    assert found(r"长度\n2,024") == ["numbers: lost 1,024"]


@pytest.mark.parametrize(
    "text, problem",
    [
        ('msgid "One"\nmsgstr "一\n', "page.po:2: is not a valid catalogue line"),
        ('msgid "One"\n<<<<<<< HEAD\nmsgstr "一"\n', "page.po:2: is not a valid catalogue line"),
        ('"One"\nmsgstr "一"\n', "each msgid needs its msgstr"),
        ('msgid "One"\n\nmsgid "Two"\nmsgstr "二"\n', "each msgid needs its msgstr"),
        ('msgid "One"\nmsgstr "一"\n\nmsgid "One"\nmsgstr "壹"\n', "occurs twice"),
    ],
)
def test_a_broken_catalogue_is_refused(text, problem):
    with pytest.raises(Refusal, match=problem):
        catalogues.parse(text, "page.po")


def test_a_file_that_is_not_a_catalogue_is_rejected(tmp_path):
    assert translate(tmp_path / "none.po")[0] == 1
    (tmp_path / "lone.po").write_text("")
    code, output = translate(tmp_path / "lone.po")
    assert code == 1 and "belongs to no edition" in output


def test_words_are_found_in_python_also_inside_an_f_string():
    source = '# Translators: a tab\nA = N_("Build")\nb = f\'<p>{_("{n} min", n=3)}</p>\'\n_(A)\n'
    found = [(entry.english, entry.context_note) for entry in sources.in_python(source, "a.py")]
    assert found == [("Build", "a tab"), ("{n} min", "a.py")]


def test_a_source_link_is_translated_only_if_its_title_is_in_ordinary_words() -> None:
    assert catalogues.has_words("``msg`` (:etcd:`etcd's log <raft.go:515-524>`)")
    for title in ("Advance", "watcherSetByKey", "c.send(v)", "515–524", "515, 524"):
        assert not catalogues.has_words(f"``msg`` (:etcd:`{title} <raft.go:515-524>`)")
