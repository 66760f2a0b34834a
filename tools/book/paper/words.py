"""The strings of a volume that do not come from a page. `Edition.translate` translates them."""

from weave.pages.words import N_

CONTENTS = N_("Contents")
HINTS = N_("Hints")
ANSWERS = N_("Answers and solutions")
ANSWER = N_("Answer")
QUESTION = N_("Question {number}")
EXERCISE = N_("Exercise {number}")
PAGE = N_("page {number}")
SUBTITLE = N_("etcd’s consensus engine, rebuilt and explained in C++")
BUILD_DATE = N_("Made from the book’s pages on {date}.")
ONLINE = N_(
    "In the online edition, the diagrams are interactive and exercises are checked. It also has "
    "the other parts, the API reference and the complete source code."
)
DIFF_MARKS = N_(
    "In code listings, a plus marks a line that the chapter adds, and a minus marks a line that "
    "it removes. Long lines wrap with an indent."
)
SOURCES = N_(
    "Routine code, such as includes and declarations, is omitted. Square brackets after a link "
    "give its file and lines in {releases}. Lines without a file are in the file that was named "
    "last."
)
ETCD_LICENCE = N_("Licence of etcd’s source")
ETCD_CREDIT = N_(
    "The listings from etcd are the work of the etcd Authors. The following licence applies to "
    "them instead of the book’s licence."
)
PICTURES = N_("Time runs downward. Each column is a thread or a node, and each row is one event.")
