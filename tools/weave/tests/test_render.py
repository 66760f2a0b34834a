"""The shortcuts of the C++ lexer do not change the highlighting."""

from pygments.lexers import CppLexer

from weave.pages import render
from weave.story import ROOT

AWKWARD = """void f() {
tryAgain:
  onceMore: x = .5 + a.b - -1;
  #define LOCAL 1
  std::size_t n_ = g(R"(a)", u8R"(b)", L'c', NULL, (FILE*)p);  /* d */
  switch (n_) { case Kind::kOne: [[fallthrough]]; default: co_return; }
}
"""


def test_the_fast_lexer_agrees_with_pygments() -> None:
    files = sorted((ROOT / "code").rglob("*.?pp"))[::100]
    for text in (AWKWARD, *(file.read_text(encoding="utf-8") for file in files)):
        assert render.coloured(text, render.FastCppLexer) == render.coloured(text, CppLexer)
