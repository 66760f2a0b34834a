"""Tests that student pages withhold an exercise's functions and files from every excerpt."""

from weave.pages import excerpts, withheld
from weave.pages.withheld import Task


def remaining(tree, task, verb, fields, stage="ALPHA"):
    history = tree.history()
    excerpt = excerpts.build(history, verb, fields, history.story.stage(stage), fold="")
    rest, found = withheld.redact(excerpt, history, [task])
    assert set(found) <= {task}
    return "\n".join(row.text for row in rest.rows), bool(found)


def test_a_function_is_left_out_at_every_stage(tree):
    task = Task("Count", "Yours to write", "page", "count", functions=("base::Counter::add",))
    code, found = remaining(tree, task, "newborn", "code/base/counter.hpp")
    assert found and "void add(T value);" in code and "int fill(int a) {" in code
    assert "keep(value)" not in code and code.count("Count\n") == 1
    assert remaining(tree, task, "grow", "base::Counter::add", "BETA") == ("", True)
    assert remaining(tree, task, "recall", "base::Counter::add", "BETA") == ("", True)
    assert remaining(tree, task, "newborn", "base::hidden")[1] is False


def test_a_file_with_a_bug_to_find_is_left_out_as_a_whole(tree):
    task = Task("Find it", "Yours to fix", "page", "it", files=("code/base/slow.hpp",))
    assert remaining(tree, task, "retire", "code/base/slow.hpp", "BETA") == ("", True)
    assert remaining(tree, task, "newborn", "code/base/fast.hpp", "BETA")[1] is False
