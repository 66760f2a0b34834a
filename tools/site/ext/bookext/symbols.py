"""Reads the symbols of an API page from the nodes that Breathe made."""

from dataclasses import dataclass

from docutils import nodes
from sphinx import addnodes


@dataclass(frozen=True)
class Symbol:
    kind: str  # Sphinx's object type: class, function, enum, ...
    name: str
    qualified: str
    anchor: str
    summary: str  # the first paragraph of its comment
    members: tuple[Symbol, ...]

    @property
    def named_members(self) -> list[Symbol]:
        """Its members, without constructors, the destructor and operators."""
        return [
            member
            for member in self.members
            if member.name != self.name and not member.name.startswith(("~", "operator"))
        ]


def described(parent: nodes.Element, scope: str = "") -> list[Symbol]:
    """Returns the outermost symbols below `parent`. Overloads count as one symbol."""
    found: dict[str, Symbol] = {}
    for child in parent.children:
        if isinstance(child, addnodes.desc):
            inner = [symbol] if (symbol := _symbol(child, scope)) else []
        elif isinstance(child, nodes.Element) and not isinstance(child, nodes.TextElement):
            inner = described(child, scope)
        else:
            continue
        for each in inner:
            found.setdefault(each.qualified, each)
    return list(found.values())


def _symbol(description: addnodes.desc, scope: str) -> Symbol | None:
    signature, content = description[0], description[-1]
    name = signature.next_node(addnodes.desc_name)
    if name is None or not signature["ids"]:
        return None
    prefix = "".join(
        node.astext() for node in name.parent.children if isinstance(node, addnodes.desc_addname)
    )
    qualified = f"{scope}{prefix}{name.astext()}"
    comment = next((n for n in content.children if isinstance(n, nodes.paragraph)), None)
    return Symbol(
        kind=description["objtype"],
        name=name.astext(),
        qualified=qualified,
        anchor=signature["ids"][0],
        summary=" ".join(comment.astext().split()) if comment else "",
        members=tuple(described(content, f"{qualified}::")),
    )
