"""Validators for the file formats of other platforms, written from their specifications.

The sources are Gradescope's page "Autograder Specifications", and schemas/result-v1.schema.json in
the repository of Classroom 50."""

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
}  # Classroom 50 adds `owner` and `assignment_type`
CLASSROOM_50_TEST = {"test-name": str, "score": int, "max-score": int}  # other keys are allowed


def assert_schema(data, schema):
    """Asserts that every key is known, and has the required type or one of the allowed values."""
    assert set(data) <= set(schema), set(data) - set(schema)
    for key, value in data.items():
        allowed = schema[key]
        if isinstance(allowed, tuple) and not isinstance(allowed[0], type):
            assert value in allowed, (key, value)
        else:
            assert isinstance(value, allowed) and not isinstance(value, bool), (key, value)


def gradescope(text):
    """Validates and returns the contents of Gradescope's results.json."""
    data = json.loads(text)
    assert_schema(data, GRADESCOPE)
    assert "score" in data or all("score" in test for test in data["tests"])
    for test in data.get("tests", []):
        assert_schema(test, GRADESCOPE_TEST)
        assert "\r" not in test.get("output", "")
    return data


def classroom_50(text):
    """Validates and returns the contents of Classroom 50's result.json."""
    data = json.loads(text)
    assert_schema(data, CLASSROOM_50)
    assert set(data) == set(CLASSROOM_50) and data["submission"].startswith("submit/")
    assert re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", data["datetime"])
    for test in data["tests"]:
        assert_schema({key: test[key] for key in CLASSROOM_50_TEST}, CLASSROOM_50_TEST)
        assert isinstance(test["passed"], bool) and test["test-name"]
    for each in (data, *data["tests"]):
        assert 0 <= each["score"] <= each["max-score"]
    return data


SPECIAL_CHARACTERS = "\n\\#=~{}:"  # GIFT escapes these with a backslash


def gift(text):
    """Parses questions in the same steps as Moodle's question/format/gift/format.php. `answers`
    contains pairs of a prompt and its correct answer."""
    found = []
    for block in text.split("\n\n"):
        if not block.strip() or block.startswith("$CATEGORY: "):
            continue
        block = re.sub(r"\\([n\\#=~{}:])", _hide_escapes, block)
        name, stem, answers = re.fullmatch(r"::(.+?)::\[html\]([^{}]+)\{([^{}]+)\}", block).groups()
        answers, _, feedback = answers.rpartition("####")
        pairs = [each.rpartition(" -> ")[::2] for each in answers.split("=")[1:]]
        question = {
            "name": _unescape(name),
            "text": _unescape(stem),
            "feedback": _unescape(feedback),
        }
        found.append(
            question
            | {"answers": [(_unescape(prompt), _unescape(answer)) for prompt, answer in pairs]}
        )
    return found


def _hide_escapes(match):
    return chr(0xE000 + SPECIAL_CHARACTERS.index(match[1].replace("n", "\n")))


def _unescape(text):
    return re.sub("[\ue000-\ue007]", lambda m: SPECIAL_CHARACTERS[ord(m[0]) - 0xE000], text.strip())
