"""`./book quiz`: exports the chapters' questions for Moodle."""

from pathlib import Path

from book.common import terminal
from book.common.paths import shown
from book.common.refusal import Refusal
from book.exercises import model
from book.quiz import gift, predictions, self_checks
from weave import story
from weave.files import write_if_changed

BOOK = "Raft, Step by Step"


def write(names: list[str], out: Path) -> None:
    outline = story.load()
    chapters = [outline.chapter(name) for name in names] or outline.chapters
    exercises = [exercise for exercise in model.load_all() if exercise.kind == "predict"]
    text, count = "", 0
    for chapter in chapters:
        questions = self_checks.read_questions(chapter)
        questions += [
            predictions.to_question(each) for each in exercises if each.chapter == chapter.slug
        ]
        text += gift.category(f"{BOOK}/{chapter.title}") + "".join(map(gift.write, questions))
        count += len(questions)
    if out.is_dir() or out.suffix.lower() != ".txt":
        raise Refusal(
            f"{shown(out)} does not end in .txt", "Moodle imports GIFT only from .txt files"
        )
    write_if_changed(out, text)
    terminal.line(f"Wrote {count} questions to {shown(out)}.")
