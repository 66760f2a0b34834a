"""The node and its rooms, with the chapter's rooms lit. A room that no chapter has built yet is
drawn in thin dashes.
"""

from bookext.pictures import MODULES
from weave.pages.words import _


def svg(gallery, lit, there, ident):
    """`lit`: this chapter's rooms; `there`: those that exist by then."""
    there = there | lit
    states = {room: "lit" if room in lit else "" if room in there else "absent" for room in MODULES}
    description = _(
        "The node: clients reach the loop through the channels propc, recvc, tickc, status and "
        "stop; the loop drives RawNode and communicates with the application through readyc "
        "and advancec."
    )
    named = ", ".join(f"<code>{room}/</code>" for room in MODULES if room in lit)
    caption = _("This chapter's code is in {modules}.", modules=named)
    return gallery.module_maps(states, ident, description) + (f"<p>{caption}</p>" if named else "")
