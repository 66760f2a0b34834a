"""The check `slides` reports each fault that a deck can have."""

import pytest

from book.checks import decks

CHAPTER = """<article><raft-scene><svg><title>The vote is lost</title></svg></raft-scene>
<div class="b-walk"><ul><li><p><a>raft.hup</a> campaigns</p></li></ul></div>
<h3>Step 1: Vote<a>§</a></h3></article>"""
DECK = """<div>
<section class="s-scene"><h2>What happens next?</h2><p class="s-lead">Who wins?</p></section>
<section class="s-scene"><h2>The vote is lost</h2><p class="s-lead">Who wins?</p></section>
<section class="s-question"><h2>Who leads?</h2></section>
<section class="s-idea"><h2>The key idea</h2><div><p>One vote.</p><svg></svg></div></section>
<section class="s-walk"><ul><li><p><a>raft.hup</a> campaigns</p></li></ul></section>
<section class="s-code"><h2>Step 1: Vote</h2><p class="s-lead"><code>tick</code></p>
<div>void tick();</div></section>
<section class="s-break"><h2>What breaks in <code>f</code>?</h2><i class="x-ctx"></i></section>
</div>"""


def test_a_complete_deck_passes():
    assert list(decks.problems(CHAPTER, DECK)) == []


@pytest.mark.parametrize(
    "old, new, fault",
    [
        ("Who leads?", "nil", "needs one question"),
        ("s-idea", "s-picture", "must follow the question"),
        ("<svg></svg>", "", "lacks its words or its picture"),
        ("raft.hup", "raft.Step", "lacks etcd's call path raft.hup"),
        ("Step 1: Vote", "Prove it", "no slide for “Step 1: Vote”"),
        ("void tick", "void tickHeartbeat", "introduces tick, but shows other code"),
        ("x-ctx", "x-add", "does not show the function"),
        ("What happens next?", "The vote is lost", "too early"),
    ],
)
def test_a_fault_is_reported(old, new, fault):
    [found] = decks.problems(CHAPTER, DECK.replace(old, new))
    assert fault in found
