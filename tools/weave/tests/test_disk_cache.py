"""Tests that a cached result is reused until one of its inputs changes."""

from weave.disk_cache import cached


def test_a_result_is_computed_once_for_the_same_inputs(tmp_path):
    calls = []

    def compute():
        calls.append(1)
        return {"found": len(calls)}

    assert cached(tmp_path, "it", ("a", "b"), compute) == {"found": 1}
    assert cached(tmp_path, "it", ("a", "b"), compute) == {"found": 1}
    assert cached(tmp_path, "it", ("ab",), compute) == {"found": 2}


def test_a_damaged_entry_is_computed_again(tmp_path):
    cached(tmp_path, "it", ("a",), lambda: 1)
    [file] = (tmp_path / "build" / "weave").iterdir()
    file.write_text("{", encoding="utf-8")
    assert cached(tmp_path, "it", ("a",), lambda: 2) == 2
