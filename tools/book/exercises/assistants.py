"""Writes the instructions that limit how far an AI assistant helps with a learner's folder."""

from pathlib import Path

NAME = "AGENTS.md"  # the file from which AI assistants read their instructions
HINT_RULES = Path(__file__).with_name("ladder.md").read_text(encoding="utf-8")


def rules(template: Path) -> str:
    """Returns a folder's instructions, with the shared list of help levels inserted."""
    return template.read_text(encoding="utf-8").replace("@LADDER@\n", HINT_RULES)
