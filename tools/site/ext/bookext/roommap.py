"""The node and its rooms, with the chapter's rooms lit. A room that no chapter has built yet is
drawn in thin dashes.
"""

from bookext.pictures import MODULES
from weave.pages.words import _


def described(lit, there):
    """The map in words."""
    missing = [room for room in MODULES if room not in there]
    named = ", ".join(room for room in MODULES if room in lit)
    said = [
        _(
            "The node: clients reach the loop through the channels propc, recvc, tickc, status and "
            "stop; the loop drives RawNode and communicates with the application through readyc "
            "and advancec."
        ),
        _(
            "Below the node are the modules {rooms} and {last}.",
            rooms=", ".join(MODULES[:-1]),
            last=MODULES[-1],
        ),
    ]
    if named:
        said.append(_("Highlighted in this chapter: {rooms}.", rooms=named))
    if missing:
        said.append(_("Not built yet: {rooms}.", rooms=", ".join(missing)))
    return " ".join(said)


def svg(gallery, lit, there, ident):
    """`lit`: this chapter's rooms; `there`: those that exist by then."""
    there = there | lit
    states = {room: "lit" if room in lit else "" if room in there else "absent" for room in MODULES}
    return gallery.module_maps(states, ident, described(lit, there))
