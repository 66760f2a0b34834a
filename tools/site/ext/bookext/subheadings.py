"""A block "In etcd" cannot contain sections, so a labelled rubric serves as its subheading."""

from docutils import nodes


def divided(section: nodes.Element) -> list[tuple[list[str], str, list[nodes.Node]]]:
    """Returns the anchors, the heading and the content of a section and of each subheading."""
    title = section.next_node(nodes.title)
    own: list[nodes.Node] = []
    parts = [(section["ids"], title.astext(), own)]
    for child in section.children:
        if not (isinstance(child, nodes.Element) and child.get("in_etcd")):
            own += [] if child is title else [child]
        elif isinstance(child, nodes.rubric) and child["ids"]:
            parts.append((child["ids"], child.astext(), []))
        else:
            parts[-1][2].append(child)
    return parts
