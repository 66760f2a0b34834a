"""The prompt's module is published with the licences of the libraries that it links."""

from pathlib import Path

import pytest

from book.wasm import objects, prompt


def test_a_new_section_does_not_change_the_published_licences(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    published = prompt._licenses()
    assert "LLVM" in published.split(prompt.RULE)[-2]
    assert "musl" in published.split(prompt.RULE)[-1]
    text = (objects.SCRIPTS / "licenses.txt").read_text(encoding="utf-8")
    inserted = f"{prompt.RULE}Another library\n\nIts licence.\n{prompt.RULE}"
    (tmp_path / "licenses.txt").write_text(text.replace(prompt.RULE, inserted, 1), encoding="utf-8")
    monkeypatch.setattr(objects, "SCRIPTS", tmp_path)
    assert prompt._licenses() == published
