"""What other platforms take, as they write it down themselves: each key, and what may stand there.

Gradescope: its documentation's page "Autograder Specifications". Classroom 50: its repository's
schemas/result-v1.schema.json.
"""

from __future__ import annotations

import json
import re

NUMBER = (int, float)
VISIBILITY = ("hidden", "after_due_date", "after_published", "visible")
FORMAT = ("text", "html", "simple_format", "md", "ansi")
GRADESCOPE = {
    "score": NUMBER,
    "execution_time": NUMBER,
    "output": str,
    "output_format": FORMAT,
    "test_output_format": FORMAT,
    "test_name_format": FORMAT,
    "visibility": VISIBILITY,
    "stdout_visibility": VISIBILITY,
    "extra_data": dict,
    "tests": list,
    "leaderboard": list,
}
GRADESCOPE_TEST = {
    "score": NUMBER,
    "max_score": NUMBER,
    "status": ("passed", "failed"),
    "name": str,
    "name_format": FORMAT,
    "number": str,
    "output": str,
    "output_format": FORMAT,
    "tags": list,
    "visibility": VISIBILITY,
    "extra_data": dict,
}


CLASSROOM_50 = {
    "schema": ("classroom50/result/v1",),
    "classroom": str,
    "assignment": str,
    "submission": str,
    "commit": str,
    "release": str,
    "review": str,
    "datetime": str,
    "score": int,
    "max-score": int,
    "tests": list,
}  # it adds `owner` and `assignment_type` by itself
CLASSROOM_50_TEST = {"test-name": str, "score": int, "max-score": int}  # and more, as one likes


def fits(data, known):
    """Is every key known, and its value of the type, or one of the words, that it may have?"""
    assert set(data) <= set(known), set(data) - set(known)
    for key, value in data.items():
        may = known[key]
        if isinstance(may, tuple) and not isinstance(may[0], type):
            assert value in may, (key, value)
        else:
            assert isinstance(value, may) and not isinstance(value, bool), (key, value)


def gradescope(text):
    """What results.json says, if Gradescope takes it."""
    data = json.loads(text)
    fits(data, GRADESCOPE)
    assert "score" in data or all("score" in test for test in data["tests"])
    for test in data.get("tests", []):
        fits(test, GRADESCOPE_TEST)
        assert "\r" not in test.get("output", "")
    return data


def classroom_50(text):
    """What result.json says, if Classroom 50 takes it."""
    data = json.loads(text)
    fits(data, CLASSROOM_50)
    assert set(data) == set(CLASSROOM_50) and data["submission"].startswith("submit/")
    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", data["datetime"])
    for test in data["tests"]:
        fits({key: test[key] for key in CLASSROOM_50_TEST}, CLASSROOM_50_TEST)
        assert isinstance(test["passed"], bool) and test["test-name"]
    for each in (data, *data["tests"]):
        assert 0 <= each["score"] <= each["max-score"]
    return data


SIGNS = "\n\\#=~{}:"  # that GIFT writes with a backslash


def gift(text):
    """The questions that Moodle finds in a file; `answers` are pairs of what is asked and what is
    right. It is done in the order of Moodle's question/format/gift/format.php."""
    found = []
    for block in text.split("\n\n"):
        if not block.strip() or block.startswith("$CATEGORY: "):
            continue
        block = re.sub(r"\\([n\\#=~{}:])", _put_aside, block)
        name, stem, answers = re.fullmatch(r"::(.+?)::\[html\]([^{}]+)\{([^{}]+)\}", block).groups()
        answers, _, feedback = answers.rpartition("####")
        pairs = [each.rpartition(" -> ")[::2] for each in answers.split("=")[1:]]
        question = {"name": _back(name), "text": _back(stem), "feedback": _back(feedback)}
        found.append(question | {"answers": [(_back(asked), _back(said)) for asked, said in pairs]})
    return found


def _put_aside(match):
    return chr(0xE000 + SIGNS.index(match[1].replace("n", "\n")))


def _back(text):
    return re.sub("[\ue000-\ue007]", lambda m: SIGNS[ord(m[0]) - 0xE000], text.strip())
