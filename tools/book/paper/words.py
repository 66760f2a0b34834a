"""The few words of a volume that stand on no page. `Edition.say` translates them."""

from __future__ import annotations

from weave.pages.words import N_

CONTENTS = N_("Contents")
HINTS = N_("Hints")
ANSWERS = N_("Answers and solutions")
ANSWER = N_("Answer")
QUESTION = N_("Question {number}")
EXERCISE = N_("Exercise {number}")
PAGE = N_("page {number}")
SUBTITLE = N_("etcd’s consensus engine, rebuilt and explained in C++")
MADE = N_("Made from the book’s pages on {date}.")
ONLINE = N_(
    "On those pages the pictures play and exercises get a verdict. "
    "The other parts, the reference and the whole source are there, too."
)
MARKS = N_(
    "In code, a plus marks a line that the chapter adds, and a minus one that it removes. "
    "A line that is too long goes on further to the right."
)
PICTURES = N_("Time runs down. Every column is a thread or a node, and every row is one event.")
