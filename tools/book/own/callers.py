"""Finds a caller of a function that the current stage's tests do not reach."""

import re
from collections.abc import Iterator

from book.own import bodies, stubbing
from book.own.folder import Folder
from weave import story


def describe(own: Folder, name: str) -> str:
    """Returns a sentence that names a caller: a function of this stage, a test of an earlier stage,
    or a function of a later stage. Returns an empty string if there is none."""
    checkout = own.checkout
    current = checkout.tree(own.stage)
    for caller in _callers(current, name):
        return f"{caller} calls it"
    for path, text in current.items():
        if path.endswith("_test.cpp") and _call(name).search(text) and _mentions_class(text, name):
            return f"{path} calls it: ./book own check --all"
    before = current
    for stage in checkout.stages_after(own.stage):
        tree = checkout.tree(stage)
        new = {path: text for path, text in tree.items() if text != before.get(path)}
        for caller in _callers(new, name):
            return f'{caller} will call it, in "{story.load().chapter(stage.chapter).title}"'
        before = tree
    return ""


def _callers(tree: dict[str, str], name: str) -> Iterator[str]:
    call = _call(name)
    for path, text in tree.items():
        if stubbing.is_to_write(path) and call.search(text) and _mentions_class(text, name):
            for one in bodies.functions(text):
                if one.name != name and call.search(one.body):
                    yield one.name


def _call(name: str) -> re.Pattern[str]:
    bare = re.escape(name.rpartition("::")[2])
    return re.compile(rf"(?<![\w~]){bare}(?:<[^;()]*>)?\(")


def _mentions_class(text: str, name: str) -> bool:
    """Whether `text` mentions the class of `name`. Other classes may have a method of that name."""
    scope = name.rpartition("::")[0].rpartition("::")[2]
    return not scope[:1].isupper() or bool(re.search(rf"\b{scope}\b", text))
