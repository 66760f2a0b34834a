"""The introductions and examples that the generated API pages include."""

import re
import shutil
from io import StringIO

import pytest
from bs4 import BeautifulSoup
from docutils import nodes
from docutils.parsers.rst.directives.body import Rubric
from docutils.parsers.rst.roles import GenericRole
from sphinx.application import Sphinx
from sphinx.util.docutils import docutils_namespace

from book.common.paths import ROOT
from book.packing.install_tests import EXAMPLE
from bookext import descriptions, reference
from weave.files import GENERATED

HEADERS = ("raft/rawnode.hpp", "node/node.hpp", "node/start.hpp", "raftembed/replica.hpp")
Pages = dict[str, BeautifulSoup]


@pytest.fixture(scope="module")
def pages(tmp_path_factory: pytest.TempPathFactory) -> Pages:
    """Builds the pages of HEADERS and of their modules, without the parts that need Doxygen."""
    root = tmp_path_factory.mktemp("book")
    for folder in (ROOT / reference.INTROS, EXAMPLE):
        shutil.copytree(folder, root / folder.relative_to(ROOT))
    (root / "index.rst").write_text("Index\n=====\n")
    reference.write_pages(root, {h: (ROOT / "code" / h).read_text("utf-8") for h in HEADERS})
    out, config = root / "out", {"exclude_patterns": [reference.INTROS]}
    with docutils_namespace():
        app = Sphinx(str(root), None, str(out), str(out / "t"), "html", config, None, StringIO())
        app.add_directive("api", Rubric, override=True)
        app.add_role("sym", GenericRole("sym", nodes.literal), override=True)
        app.build()
    return {
        page.stem: BeautifulSoup(page.read_text("utf-8"), "html.parser")
        for page in (out / GENERATED).glob("*.html")
    }


@pytest.mark.parametrize("module", ["raft", "node", "raftembed"])
def test_a_module_page_opens_with_the_choice_and_the_manuals_example(
    pages: Pages, module: str
) -> None:
    project = (EXAMPLE / "CMakeLists.txt").read_text("utf-8")
    [source] = re.findall(rf"(\w+\.cpp)\)\n.*::{module}\)", project)
    page = pages[f"module-{module}"]
    assert [pre.text for pre in page.select("pre")] == [(EXAMPLE / source).read_text("utf-8")]
    assert page.select("h2")[0].text.startswith("What to use when")
    text = descriptions.description(str(page.select_one("[role=main]")))
    assert text.startswith(f"The module {module} ")


@pytest.mark.parametrize("header", HEADERS)
def test_a_header_page_links_to_the_example_of_its_module(pages: Pages, header: str) -> None:
    module = header.partition("/")[0]
    link = f'a[href="module-{module}.html#{module}-example"]'
    assert pages[reference.page_name(header)].select(link)


@pytest.mark.parametrize("name", ["module-node", "node-node", "node-start"])
def test_the_pages_of_node_say_that_the_storage_needs_a_lock(pages: Pages, name: str) -> None:
    [warning] = pages[name].select(".warning")
    assert "LockedStorage" in warning.text
