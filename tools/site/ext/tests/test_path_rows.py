import pytest

from book.cpp.probes import Row
from bookext.path_rows import etcd_link, section_of
from weave.errors import WeaveError

NOTES = {"raft.go": {"step 3-4 MsgProp": "front-door#sending raft::Raft::step"}}


@pytest.fixture
def source(tmp_path):
    (tmp_path / "raft.go").write_text("package raft\nfunc step() {\n\ta()\n\tb()\n}\n")
    return {"raft": str(tmp_path)}


def test_a_row_takes_its_section_from_the_note_unless_it_has_its_own():
    etcd = "raft.go step MsgProp"
    assert section_of(Row("r", etcd=etcd), NOTES) == "front-door#sending"
    assert section_of(Row("r", etcd=etcd, section="log#a"), NOTES) == "log#a"
    with pytest.raises(WeaveError, match="needs a section"):
        section_of(Row("r", etcd="raft.go step"), NOTES)


def test_a_link_leads_to_the_lines_of_the_note_or_of_the_function(source):
    def url(etcd, source):
        return etcd_link(Row("r", etcd=etcd), NOTES, source)["url"].rpartition("/")[2]

    assert url("raft.go step MsgProp", {}) == "raft.go#L3-L4"
    assert url("raft.go step", source) == "raft.go#L2-L5"
    assert url("raft.go step", {}) == "raft.go"


@pytest.mark.parametrize("etcd", ["raft.go stepLeader", "raft.go step MsgApp"])
def test_a_name_or_a_note_that_is_gone_is_an_error(etcd, source):
    with pytest.raises(WeaveError, match=r"\[r\]"):
        etcd_link(Row("r", etcd=etcd), NOTES, source)


def test_a_row_follows_its_note_to_other_lines():
    moved = {"raft.go": {"step 7-9 MsgProp": "front-door#sending"}}
    assert etcd_link(Row("r", etcd="raft.go step MsgProp"), moved, {})["url"].endswith("#L7-L9")
