"""The manual's list of flags is read from the C++ tables."""

from pathlib import Path

import pytest

from weave.errors import WeaveError
from weave.pages import flags
from weave.pages.flags import Flag

TABLE = """
constexpr FlagAdvice kNone{
    "it is "
    "absent", "remove \\"it\\""};
constexpr FlagAdvice kOther{"other"};
constexpr EtcdFlag kEtcdFlags[] = {
    {"name", kText, kImplemented, kOther},
    {"force-it", kBool, kRejected, kNone,
     "false|0"},
};
"""
HELP = """
constexpr FlagHelp kMemberFlags[] = {
    {"name", "NAME", "Of a witness.", "", Program::Witness},
    {"name", "NAME", "Name of "
     "this member.", "none"},
};
"""


def read(root: Path, table: str, help_source: str) -> list[Flag]:
    (root / flags.FOLDER).mkdir(parents=True)
    (root / flags.TABLE).write_text(table, encoding="utf-8")
    (root / flags.FOLDER / "help.cpp").write_text(help_source, encoding="utf-8")
    return flags.flags(root)


def test_each_row_has_its_reason_or_its_help(tmp_path: Path) -> None:
    rejected, implemented = read(tmp_path, TABLE, HELP)
    assert rejected == Flag(
        "force-it", "rejected", "it is absent", 'remove "it"', ("false", "0"), "Bool"
    )
    assert rejected.variable == "ETCD_FORCE_IT"
    assert implemented == Flag("name", "implemented", "Name of this member.", "", ())


@pytest.mark.parametrize(
    ("table", "help_source", "message"),
    [
        (TABLE, "", "--name has no help text"),
        (TABLE.replace("kRejected", "Support::Rejected"), HELP, "the row of --force-it"),
    ],
)
def test_no_row_is_dropped(tmp_path: Path, table: str, help_source: str, message: str) -> None:
    with pytest.raises(WeaveError, match=message):
        read(tmp_path, table, help_source)
