"""The reference page of the scenario language lists exactly what the interpreter accepts."""

import re

from book.common.paths import ROOT

PAGE = ROOT / "docs/reference/scenario-language.rst"
COMMANDS = ROOT / "code/rafttest/interaction_env.cpp"
ADD_NODES = ROOT / "code/rafttest/env_nodes.cpp"
# A row of a command table: name, argument counts, accepted keys, usage, handler.
COMMAND_ROW = re.compile(r'\{"([\w-]+)",\s*\w+,\s*\w+,\s*(?:"([^"]*)"|kAnyKey),\s*"([^"]*)"')
KEY = re.compile(r"([a-z][\w-]*)=")


def documented_rows() -> list[str]:
    """Returns the literal in the first cell of each table row."""
    return re.findall(r"^   \* - ``(.+)``$", PAGE.read_text(encoding="utf-8"), re.MULTILINE)


def test_every_command_is_documented_with_its_keys() -> None:
    source = COMMANDS.read_text(encoding="utf-8")
    accepted = {
        name: set(keys.split() or KEY.findall(usage))
        for name, keys, usage in COMMAND_ROW.findall(source)
    }
    assert len(accepted) == source.count("&Env::"), "COMMAND_ROW misses a row of the tables"
    del accepted["add-nodes"]  # It has a section, and a table of keys.
    documented = {
        row.split()[0]: set(KEY.findall(row)) for row in documented_rows() if not KEY.match(row)
    }
    assert documented == accepted


def test_every_key_of_add_nodes_is_documented() -> None:
    accepted = re.findall(r'\{"([\w-]+)",\s*read\w+\}', ADD_NODES.read_text(encoding="utf-8"))
    documented = [key[1] for row in documented_rows() if (key := KEY.match(row))]
    assert "voters" in accepted
    assert sorted(documented) == sorted(accepted)
