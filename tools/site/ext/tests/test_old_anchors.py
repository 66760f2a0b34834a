"""Builds a small book whose data file maps old anchors to a section, a fold and a label."""

import io

import pytest
from lxml import html
from sphinx.application import Sphinx
from sphinx.util.docutils import docutils_namespace

from bookext.old_anchors import TABLE

CONF = """
from bookext import directives, nodes, old_anchors
def setup(app):
    nodes.setup(app)
    old_anchors.setup(app)
    app.add_directive("fold", directives.Fold)
"""
PAGE = """
Elections
=========

Voting
------

A node votes once.

.. _restarts:

The vote survives a restart.

.. fold:: The finished function
   :anchor: finished

   It also logs.
"""


@pytest.fixture
def build(tmp_path):
    (tmp_path / "conf.py").write_text(CONF)
    (tmp_path / "index.rst").write_text(PAGE)
    (tmp_path / TABLE).parent.mkdir()

    def build(rows):
        (tmp_path / TABLE).write_text(f"[index]\n{rows}")
        out, warnings = tmp_path / "out", io.StringIO()
        with docutils_namespace():
            Sphinx(tmp_path, tmp_path, out, out / ".trees", "html", None, None, warnings).build()
        return html.parse(str(out / "index.html")), warnings.getvalue()

    return build


def text_after(page, anchor):
    return page.xpath(f"//*[@id='{anchor}']/following-sibling::*[1]")[0].text_content()


def test_an_old_anchor_precedes_its_subject(build):
    page, warnings = build('voting = ["step-2"]\nrestarts = ["step-3"]\nfinished = ["step-4"]')
    assert text_after(page, "step-2").startswith("Voting")
    assert text_after(page, "step-3") == "The vote survives a restart."
    assert text_after(page, "step-4").startswith("The finished function")
    assert page.xpath("//h2/a/@href") == ["#voting"]
    assert TABLE not in warnings


def test_a_new_row_reaches_a_page_that_has_not_changed(build):
    build('voting = ["step-2"]')
    page, _ = build('voting = ["step-2", "step-5"]')
    assert page.xpath("//section[@id='voting']/span/@id") == ["step-2", "step-5"]


def test_a_row_without_its_anchor_is_reported(build):
    assert "the page has no #votes" in build('votes = ["step-2"]')[1]


def test_an_old_anchor_that_the_page_uses_again_is_reported(build):
    assert "the page has #finished again" in build('voting = ["finished"]')[1]
