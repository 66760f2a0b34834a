"""What Sphinx is told: directives, generated pages, the files that go with them."""

from bookext import (
    directives,
    disk,
    exam,
    exercises,
    front,
    incidents,
    needs,
    nodes,
    offline,
    onward,
    pages,
    paths,
    pictures,
    play,
    practice,
    reference,
    report,
    sidebar,
    slides,
    teaching,
    text_only,
)

MODULES = (
    nodes,
    pictures,
    directives,
    disk,
    exam,
    exercises,
    front,
    incidents,
    needs,
    pages,
    paths,
    play,
    offline,
    onward,
    practice,
    reference,
    report,
    sidebar,
    slides,
    teaching,
    text_only,
)


def setup(app):
    for module in MODULES:
        module.setup(app)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
