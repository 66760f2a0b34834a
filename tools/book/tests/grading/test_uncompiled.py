"""An answer that does not compile is listed, and is withheld if the page has compiled it."""

from pathlib import Path

import pytest

from book.exercises import solutions, workspace
from book.grading import batch, doubts
from book.tests.grading.test_doubts import progress, zipped
from book.tests.grading.test_review import table

# A long has 32 bits in the page, and 64 bits in the grader.
ONLY_IN_THE_PAGE = "static_assert(sizeof(long) == 4);\n"


def test_the_checksum_is_the_one_that_the_page_records() -> None:
    files = {"code/b.cpp": "int ü;\n", "answer.txt": "x", "code/a.hpp": "// a\n"}
    assert doubts.checksum(files) == "718885a1"


@pytest.mark.usefixtures("box")
def test_only_the_text_that_the_page_compiled_is_withheld(exercises, tmp_path: Path) -> None:
    hunt = exercises[0]
    right = solutions.solution(hunt)
    files = {p: text + ONLY_IN_THE_PAGE * p.endswith(".cpp") for p, text in right.items()}
    records = {"compiled": [doubts.checksum(files)], "edited": [doubts.checksum(right)], "odd": 1}
    for name, record in records.items():
        members = [(f"{hunt.id}/{path}", text) for path, text in files.items()]
        members.append(progress("started", hunt.id, compiled=record))
        zipped(tmp_path / "in" / f"{name}.zip", members)
    downloads = {f"say-why.{Path(path).name}": text for path, text in right.items()}
    workspace.write(tmp_path / "in" / "downloads", downloads)
    for _ in range(2):  # the second run reuses the results that are not withheld
        assert batch.run(tmp_path / "in", [], None, tmp_path / "out", 1)
        points = [(row["submission"], row["points"]) for row in table(tmp_path, "grades.csv")]
        full = str(hunt.points)
        assert points == [("compiled", ""), ("downloads", full), ("edited", "0"), ("odd", "0")]
        assert [row["problem"] for row in table(tmp_path, "review.csv")] == [
            f"the answer to {hunt.id} compiled in the page, but not in the grader",
            *[f"the answer to {hunt.id} does not compile"] * 2,
        ]
