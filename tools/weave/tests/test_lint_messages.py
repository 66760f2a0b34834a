"""Tests that the operator's guide must explain every message of the programs."""

import pytest

from weave.lint import every_rule, messages

KV = "code/raftdaemon/process.cpp"


@pytest.mark.parametrize(
    "file, text, wanted",
    [
        (KV, 'fail("it is gone", "look for it");', [["it is gone"]]),
        (KV, 'fail(text(name, " has ", "no "\n  "log"), remedy);', [["has", "no log"]]),
        (KV, 'fail(text(dir, ": ", why.message()), "see (it)");', []),
        (KV, 'return textResponse(400, R"(expected {"a": 1})");', [['expected {"a": 1}']]),
        (KV, '{.status = 413, .body = "too large\\n"}', [["too large"]]),
        ("code/kv/process_test.cpp", 'fail("it is gone", "");', []),
        ("code/wal/error.cpp", 'case Errc::Torn:\n  return "wal: torn";', [["wal: torn"]]),
        ("code/wal/error.cpp", 'return "wal";', []),
        ("code/raft/raft.cpp", 'logger(Level::Warning, text(id, " waits"));', [["waits"]]),
        ("code/raft/raft.cpp", 'logger(Level::Info, text(id, " waits"));', []),
    ],
)
def test_messages_are_extracted_from_a_file(file, text, wanted):
    assert list(messages.extract(file, text)) == wanted


def test_an_unexplained_message_is_reported(tree):
    story = tree.read("chapters/story.toml")
    tree.write("chapters/story.toml", story.replace('["code/base/fast.hpp"]', f'["{KV}"]'))
    tree.write(KV, 'void stop() { fail(text(name, " is gone, and ", why), ""); }\n')
    tree.write(messages.PAGE, "``NAME has stopped``\n")
    [error] = messages.check(tree.history())
    assert '"is gone, and" is not explained' in str(error)
    assert str(error) in [str(each) for each in every_rule.check(tree.history())]
    tree.write(messages.PAGE, "``NAME is gone, and WHY``\n")
    assert list(messages.check(tree.history())) == []
