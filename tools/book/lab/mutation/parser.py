"""tree-sitter's C++ parser."""

import re
from typing import Any

import tree_sitter_cpp
from tree_sitter import Language, Parser

Node = Any  # tree_sitter.Node; callers know which of its optional fields a kind of node has
PARSER = Parser(Language(tree_sitter_cpp.language()))
# tree-sitter does not expand macros, and these macros appear where its grammar allows no call.
MACROS = re.compile(
    rb"\bRAFT_(?:ANNOTATE|(?:PT_)?GUARDED_BY|REQUIRES|EXCLUDES|ACQUIRE|RELEASE)"
    rb"\((?:[^()]|\([^()]*\))*\)|\bRAFT_NO_THREAD_SAFETY_ANALYSIS\b"
)


def parse(source: bytes) -> Node:
    """Returns the root of the syntax tree. Its byte offsets are offsets into `source`."""
    return PARSER.parse(MACROS.sub(lambda m: re.sub(rb"\S", b" ", m[0]), source)).root_node
