"""Decides how many lines of a scene are visible before the reader plays it.

The preview must not reveal the answer to the scene's question. It ends at the last line that the
question mentions or, if the question mentions no line, after the initial state. The option
`:until:` overrides this with a line number or with `all`. A scene without a question is shown in
full.

The page's scripts hide the remaining lines. The attributes that are set here also reserve the
player's height, so that the layout does not shift when the player loads.
"""

import re

from book.scenes.drawing import Scene

LINES = re.compile(r"\blines? \d+(?:(?:, | and | to )\d+)*")


def last_mentioned_line(question: str) -> int:
    """Returns the highest line number that a question mentions, or 0."""
    found = [int(n) for words in LINES.findall(question) for n in re.findall(r"\d+", words)]
    return max(found, default=0)


def until(scene: Scene, question: str, option: str = "") -> int:
    """Returns the number of lines to show.

    `option` is the value of `:until:`. Raises ValueError if that value is invalid.
    """
    length, mentioned = len(scene.sentences), last_mentioned_line(question)
    if not question:
        if option:
            raise ValueError("a scene without a question is shown in full — remove :until:")
        return length
    if option == "all":
        return length
    if option and not (option.isdecimal() and int(option) < length):
        raise ValueError(f":until: {option} must be all or a line number below {length}")
    shown = int(option) if option else mentioned or scene.opening
    if mentioned > shown:
        raise ValueError(f"the question names line {mentioned}, but the preview ends at {shown}")
    return min(shown, length)


def attributes(scene: Scene, shown: int) -> str:
    """Returns the attributes of <raft-scene>. `until` is set only if some lines are hidden."""
    hides = f'until="{shown}" ' if shown < len(scene.sentences) else ""
    # CSS variables: --high is the picture's height on a wide screen, and --long on a narrow one.
    heights = {
        "high": f"{scene.heights['wide']:g}px",
        "long": f"{scene.heights['narrow']:g}px",
    }
    kind = "cluster " if scene.cluster else ""
    style = ";".join(f"--{name}:{value}" for name, value in heights.items())
    return f'{hides}{kind}style="{style}"'
