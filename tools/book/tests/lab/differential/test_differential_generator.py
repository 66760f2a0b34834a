"""The generator's episodes, their encoding and their files."""

import json
import re
from collections import Counter
from urllib.parse import urlsplit

import pytest

from book.common.refusal import Refusal
from book.lab.differential import episodes, generator, protocol
from book.lab.differential.episodes import (
    ADMIN,
    ETCDS,
    FLAGS,
    FOUNDERS,
    JOIN,
    RAFTETCD,
    RESTART,
    Episode,
    Step,
)
from book.lab.kubernetes.messages import Fields

EPISODES = [generator.episode(1, number, 400) for number in range(50)]
STEPS = [step for episode in EPISODES for step in episode.steps]


def test_a_seed_determines_the_episode():
    assert generator.episode(1, 3, 400) == EPISODES[3]
    assert generator.episode(1, 3, 50).steps == EPISODES[3].steps[:50]
    assert generator.episode(2, 3, 400) != EPISODES[3]


def test_both_programs_get_every_method():
    methods = {*protocol.PATHS, RESTART, JOIN} - {"Snapshot"}  # each comparison takes a snapshot
    for member in FOUNDERS:
        assert {step.method for step in STEPS if step.member == member} == methods


def test_every_user_flag_and_leader_occurs():
    assert {step.user for step in STEPS} == {ADMIN, "", generator.NEW_NAME, *generator.USERS}
    assert {episode.leader for episode in EPISODES} == set(FOUNDERS)
    drawn = {flag for episode in EPISODES for flag in episode.flags.items()}
    assert drawn == {(name, value) for name, values in FLAGS.items() for value in values}


@pytest.mark.parametrize("field", ["key", "value", "name", "role", "password"])
@pytest.mark.parametrize("members", [(RAFTETCD,), ETCDS])
def test_a_field_is_sometimes_empty_long_or_not_utf8(field, members):
    values = [s.request[field] for s in STEPS if s.member in members and field in s.request]
    assert any(len(value) > 32 for value in values)
    assert any(re.search("[\udc80-\udcff]", value) for value in values)
    assert Counter(values).most_common(1)[0][1] > len(values) / 10  # yet the usual values repeat
    assert "" in values


def test_transactions_are_sometimes_deeper_than_the_default_limit():
    assert max(json.dumps(step.request).count("request_txn") for step in STEPS) > 128


def test_peer_urls_name_only_the_clusters_own_ports():
    urls = [url for step in STEPS for url in step.request.get("peerURLs", ()) if url]
    hosts = {urlsplit(re.sub(r"^<peer URL of \d>", "http://own:1", url)).netloc for url in urls}
    assert hosts == {"own:1"}


def test_no_step_changes_the_administrator():
    assert not any(step.request.get("name") == ADMIN for step in STEPS)


def test_encoding_keeps_invalid_text_negative_numbers_and_nested_messages():
    assert protocol.encode("UserGet", {"name": "jos\udce9"}) == b"\x0a\x04jos\xe9"
    put = {"request_put": {"key": "k" * 300, "lease": -5}}
    request = {"compare": [{"range_end": "z", "version": 0}], "failure": [put, {}]}
    txn = Fields(protocol.encode("Txn", request))
    assert txn.raw(1) == b"\x82\x04\x01z\x20\x00"  # a zero in a oneof is present
    first, second = txn.children(3)
    assert (first.child(2).raw(1), first.child(2).number(3)) == (b"k" * 300, -5)
    assert not second.has(2)


def test_every_episode_can_be_saved_and_loaded(tmp_path):
    for episode in EPISODES:
        episodes.save(episode, tmp_path / "episode.json")
        assert episodes.load(tmp_path / "episode.json") == episode


def test_an_episode_of_25c5b3bd_is_loaded_without_faults(tmp_path):
    file = tmp_path / "episode.json"
    file.write_text(
        '{"format": 1, "steps": [{"member": 1, "user": "ann", "method": "Put", "request":'
        ' {"key": "a"}}, {"member": 2, "user": "", "method": "Restart", "request": {}}], '
        '"flags": {}, "leader": 0}'
    )
    steps = [Step(1, "ann", "Put", {"key": "a"}), Step(2, "", RESTART)]
    assert episodes.load(file) == Episode(steps)


def test_every_member_is_the_target_of_every_fault():
    drawn = {(step.fault, step.target) for step in STEPS if step.fault}
    assert drawn == {(fault, member) for fault in episodes.FAULTS for member in FOUNDERS}


def test_a_step_is_printed_as_one_short_line_of_ascii():
    step = Step(1, "ann", "Put", {"key": "a\n\udce9", "value": "x" * 5000})
    assert str(step) == r'etcd1, as ann: Put {"key": "a\n\udce9", "value": "<5000 x>"}'


@pytest.mark.parametrize(
    ("episode", "cause"),
    [
        (Episode([Step(7, "", "Put")]), "no member 7"),
        (Episode([Step(0, "", "Pot")]), "no method Pot"),
        (Episode([Step(0, "", "Put", {"kee": "a"})]), "name 'kee'"),
        (Episode([Step(0, "", "Put", {"key": 1.5})]), "float"),
        (Episode([], {"data-dir": "/"}), "name 'data-dir'"),
        (Episode([Step(0, "", "MemberAdd", {"peerURLs": ["http://a.invalid:1"]})]), "peer URL"),
        (Episode([Step(0, "", "Put", fault="fire")]), "no fault fire"),
        (Episode([Step(0, "", "Put", fault="stop", target=7)]), "no member 7"),
        (Episode([Step(0, "", "Put", fault="stop", target=0)]), "cannot stop"),
        ('{"format": 3}', "its format is 3"),
        ("[", "Expecting value"),
    ],
)
def test_a_bad_file_is_refused_with_its_cause(tmp_path, episode, cause):
    file = tmp_path / "episode.json"
    if isinstance(episode, str):
        file.write_text(episode)
    else:
        episodes.save(episode, file)
    with pytest.raises(Refusal, match=cause):
        episodes.load(file)
