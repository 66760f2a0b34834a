"""The colours of pages and pictures, in the book and in standalone SVG files.

Light and dark are tuned separately. tools/site/ext/bookext/theme.py passes them to the theme.
States differ in lightness as well as in hue.
"""

PAGE_LIGHT = {
    "paper": "#fdfbf7",
    "sheet": "#f7f3ea",
    "ink": "#22201c",
    "muted": "#625c53",
    "rule": "#ddd5c6",
    "accent": "#a6361a",
    "accent-tint": "#f9e9e2",
    "code-bg": "#f7f3ea",
    "add": "#0b6e4f",
    "add-bg": "#e3f1e6",
    "del": "#8f3b1b",
    "del-bg": "#f8e6dc",
}
PAGE_DARK = {
    "paper": "#17191c",
    "sheet": "#1e2125",
    "ink": "#dedad1",
    "muted": "#aca599",
    "rule": "#3a3b3d",
    "accent": "#f2916d",
    "accent-tint": "#33231d",
    "code-bg": "#1e2125",
    "add": "#7fd0a5",
    "add-bg": "#1b332a",
    "del": "#f0a988",
    "del-bg": "#3a251c",
}
PICTURE_LIGHT = {
    "p-ink": "#22201c",
    "p-muted": "#625c53",
    "p-lane": "#a39c90",
    "p-head": "#f3eee4",
    "p-edge": "#857e72",
    "p-bg": "#fdfbf7",
    "p-accent": "#a6361a",
    "p-note": "#f6efe0",
    "p-changed": "#fbeeb8",
    "s-leader": "#b86e00",
    "s-candidate": "#8a3d8f",
    "s-follower": "#1f6aa5",
    "s-learner": "#0c7a5b",
    "s-down": "#6b665e",
    "t0": "#e4e0d8",
    "t1": "#f7dcae",
    "t2": "#c9def0",
    "t3": "#d3e8c8",
    "t4": "#efcfdd",
    "t5": "#d9d2ee",
    "t6": "#bfe8e2",
}
PICTURE_DARK = {
    "p-ink": "#e6e1d8",
    "p-muted": "#aca599",
    "p-lane": "#6d675e",
    "p-head": "#2a2c30",
    "p-edge": "#8b857a",
    "p-bg": "#17191c",
    "p-accent": "#f2916d",
    "p-note": "#282620",
    "p-changed": "#4a3f16",
    "s-leader": "#f0ac3c",
    "s-candidate": "#d59adb",
    "s-follower": "#74b5e8",
    "s-learner": "#4fc59d",
    "s-down": "#a29c92",
    "t0": "#3a3834",
    "t1": "#59431a",
    "t2": "#1f4160",
    "t3": "#2f4a22",
    "t4": "#5a2b41",
    "t5": "#3d3566",
    "t6": "#174c49",
}


def standalone(selector: str = "svg", with_page: bool = False) -> str:
    """Returns the colours as CSS for use outside the book, following the viewer's colour scheme."""

    def block(values: dict[str, str]) -> str:
        return selector + "{" + "".join(f"--{key}:{value};" for key, value in values.items()) + "}"

    light, dark = PICTURE_LIGHT, PICTURE_DARK
    if with_page:
        light, dark = light | PAGE_LIGHT, dark | PAGE_DARK
    return block(light) + "@media (prefers-color-scheme:dark){" + block(dark) + "}"
