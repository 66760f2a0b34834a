"""Formats questions in GIFT, the text format of Moodle's question bank."""

from book.quiz.question import Question

ESCAPED = str.maketrans({letter: f"\\{letter}" for letter in "\\#=~{}:"} | {"\n": "\\n"})
MIN_CHOICES = 3  # the fewest distinct answers for a matching question; fewer are easy to guess


def category(name: str) -> str:
    """Sets the category of the following questions. A slash separates nested categories."""
    return f"$CATEGORY: {name}\n\n"


def write(question: Question) -> str:
    """Formats an essay question, a matching question, or one short-answer question per blank."""
    blanks, last = question.blanks, f"####{_plain(question.answer)}}}\n\n"
    if not blanks:
        return f"{_head(question.name, question.text)}{{{last}"
    if len(set(blanks)) >= MIN_CHOICES:
        rows = "".join(f"={n} -> {_plain(blank)}\n" for n, blank in enumerate(blanks, 1))
        return f"{_head(question.name, question.text)}{{\n{rows}{last}"
    return "".join(
        _head(f"{question.name}, blank {n}", f"{question.text}<p>Here: what belongs at [{n}]?</p>")
        + f"{{\n={_plain(blank)}\n{last}"
        for n, blank in enumerate(blanks, 1)
    )


def _head(name: str, text: str) -> str:
    return f"::{_plain(name)}::[html]{_plain(text)}"


def _plain(text: str) -> str:
    return text.translate(ESCAPED)
