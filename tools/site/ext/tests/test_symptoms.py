"""The entries of Symptoms in a small book: their markup, the links to them and their list."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from docutils.core import publish_doctree

EXT = Path(__file__).resolve().parents[1]
ROOT = EXT.parents[2]
sys.path[:0] = [str(EXT), str(ROOT / "tools")]

from bookext import etcd_mentions, symptoms  # noqa: E402
from bookext.etcd_mentions import Location, Name  # noqa: E402
from weave.etcd.symptoms import title  # noqa: E402

CONF = f"""
import sys
sys.path[:0] = [{str(EXT)!r}, {str(ROOT / "tools")!r}]
extensions = ["weave.sphinx_ext", "bookext.nodes", "bookext.symptoms"]
weave_root = {str(ROOT)!r}
weave_source_pages = False
exclude_patterns = ["chapters/log.rst"]
"""
INDEX = """
Start
=====

See :symptom:`lost`, :symptom:`these words <slow>` and :symptom:`elsewhere`.

.. symptom-list::

.. toctree::

   chapters/leases
"""
FIELDS = "   :Cause: The disk.\n   :Remedy: Wait.\n"
CHAPTER = f"""
Leases
======

.. symptoms-for:: operators

.. symptom:: lost

   ``lost(…) it`` (:etcd:`etcd's log <raft.go#L7>`) at startup.

   ``it was lost`` (etcd 3.4)

{FIELDS}
.. symptoms-for:: library

.. symptom:: slow

   Writes are slow.

{FIELDS}"""
ABSENT = f".. symptom:: elsewhere\n\n   ``no log`` (:etcd:`etcd's log <log.go#L7>`)\n\n{FIELDS}"


def build(book, chapter=CHAPTER):
    """Returns Sphinx's warnings and the text of the first page, with its links as [text](URL)."""
    if not (book / "chapters").exists():
        (book / "chapters").mkdir()
        for name, text in {"conf.py": CONF, "index.rst": INDEX, "chapters/log.rst": ABSENT}.items():
            (book / name).write_text(text)
    (book / "chapters/leases.rst").write_text(chapter)
    command = [sys.executable, "-B", "-m", "sphinx", "-q", book, book / "out"]
    warnings = subprocess.run(command, capture_output=True, text=True).stderr
    page = (book / "out/index.html").read_text()
    page = re.sub(r'<a [^>]*href="([^"]*#symptom[^"]*)">(.*?)</a>', r"[\2](\1)", page)
    return warnings, " ".join(re.sub("<[^>]*>", "", page).split())


def test_links_and_the_list_show_the_current_titles(tmp_path):
    warnings, text = build(tmp_path)
    lost = "[lost(…) it at startup](chapters/leases.html#symptom-lost)"
    slow = "(chapters/leases.html#symptom-slow)"
    assert not warnings
    assert f"See {lost}, [these words]{slow} and “no log”." in text
    assert f"operate etcd Leases {lost} If you use etcd’s Raft library Leases [Writes are" in text
    assert 'id="symptom-lost"' in (tmp_path / "out/chapters/leases.html").read_text()
    assert f"[Reads are slow]{slow}" in build(tmp_path, CHAPTER.replace("Writes", "Reads"))[1]


@pytest.mark.parametrize(
    "old, new, warning",
    [
        (":: slow", ":: Slow", "`Slow` cannot name an entry"),
        (":: slow", ":: fast", "reference target not found: slow"),
        (":: operators", ":: stage", "write each audience once, in this order"),
        (".. symptoms-for:: operators", "", "the entry has no audience"),
        (" Wait.", "", "an entry needs a title, an empty line, :Cause: and :Remedy:"),
    ],
)
def test_a_faulty_entry_is_reported(tmp_path, old, new, warning):
    assert warning in build(tmp_path, CHAPTER.replace(old, new))[0]


@pytest.mark.parametrize(
    "markup, parts",
    [
        ("``a(…)`` (Go) or ``b`` (`log <u>`__).", ("", "a(…)", " (Go) or ", "b", "")),
        ("Slow (`log <u>`__, also `here <v>`__ in ``f``) (rarely)", ("Slow (rarely)",)),
        ("See `this <u>`__ (now).", ("See this (now)",)),
        ("慢（见 `日志 <u>`__）时。", ("慢时",)),
    ],
)
def test_a_title_omits_only_the_parentheses_that_have_a_link(markup, parts):
    assert title(publish_doctree(markup)[0]) == parts


@pytest.mark.parametrize(
    "quoted, has_entry",
    [("index 7 was lost for good", True), ("was lost for good", True), ("for good", False)],
)
def test_the_index_of_etcd_leads_a_message_to_its_entry(quoted, has_entry):
    entry = symptoms.Entry("lost", "log", "operators", ("etcdserver: index … was lost for good",))
    name, places = Name("message", quoted), [Location("ready", "a", ""), Location("log", "b", "")]
    index = etcd_mentions.with_symptoms_first({name: places}, [entry])
    assert [p.anchor for p in index[name]] == (["symptom-lost", "a"] if has_entry else ["a", "b"])
