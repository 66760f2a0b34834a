"""The check `slides` reports each fault that a deck can have."""

import pytest

from book.checks import decks

CHAPTER = """<article><figure id="vote"><p class="scene-question">Who wins?</p>
<raft-scene until="1"><svg><g data-seq="1"></g><g data-seq="2"></g></svg></raft-scene></figure>
<div class="b-walk"><ul><li><p><a>raft.hup</a> campaigns</p></li></ul></div>
<section><h3>Step 1: Vote<a>§</a></h3><p>Nodes vote.</p><p>Figure 7 has logs.</p>
<div class="picture-view"><svg aria-label="logs"></svg></div><p>Time passes:</p>
<figure id="tick"></figure><div class="picture-view"><svg aria-label="timer"></svg></div></section>
<section id="what-it-does-not-guarantee"></section><details class="question"></details></article>"""
DECK = """<div>
<section class="s-scene"><h2><a href="#vote">A question</a></h2>
<div><div class="s-stage" data-at="1"></div></div></section>
<section class="s-scene"><h2><a href="#vote">The vote is lost</a></h2>
<div><svg><g data-seq="1"></g><g data-seq="2"></g></svg></div></section>
<section class="s-question"><h2>Who leads?</h2></section>
<section class="s-idea"><h2>The key idea</h2><div><p>One vote.</p><svg></svg></div></section>
<section class="s-walk"><ul class="b-walk"><li><p><a>raft.hup</a> campaigns</p></li></ul></section>
<section class="s-picture"><div class="picture-view"><svg aria-label="logs"></svg></div></section>
<section class="s-code"><h2>Step 1: Vote</h2><div><p class="s-lead">Time passes:</p>
<figure id="tick"><figcaption>clock</figcaption><pre>void tick() {</pre></figure></div></section>
<section class="s-limits"></section><section class="s-check"></section>
<section class="s-break"><h2>What breaks in <code>f</code>?</h2><i class="x-ctx"></i><del></del>
</section>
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
        ("s-limits", "s-card", "lacks the limits"),
        ("s-check", "s-card", "lacks a question of the self-check"),
        ('"logs"', '"timer"', "order of code and pictures"),
        ('<g data-seq="1"></g>', "", "and then whole"),
        ('data-at="1"', "", "up to its question"),
        ("x-ctx", "x-add", "does not show the function"),
        ("<del></del>", "", "omits the line that the bug changes"),
        ("A question", "The vote is lost", "too early"),
    ],
)
def test_a_fault_is_reported(old, new, fault):
    [found] = decks.problems(CHAPTER, DECK.replace(old, new))
    assert fault in found


@pytest.mark.parametrize(
    "old, new, fault",
    [
        ("One vote.", "word " * 100, "has 100 words"),
        ("Time passes:", "word " * 36, "has 36 words above its code"),
        ("void tick() {", "tick();\n" * 17, "has 17 lines"),
    ],
)
def test_a_crowded_slide_is_reported(old, new, fault):
    assert list(decks.crowded_slides(DECK)) == []
    [found] = decks.crowded_slides(DECK.replace(old, new))
    assert fault in found


@pytest.mark.parametrize("translated, faults", [(DECK, 0), (DECK.replace("s-limits", "s-code"), 1)])
def test_a_translated_deck_needs_the_same_slides(tmp_path, translated, faults):
    for folder, text in (("slides", DECK), ("zh/slides", translated)):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "log.html").write_text(text, encoding="utf-8")
    assert len(list(decks.translation_problems(tmp_path, "zh"))) == faults


def test_a_slide_that_ends_in_a_colon_is_reported():
    [found] = decks.crowded_slides(DECK.replace("One vote.</p><svg></svg>", "These fields:</p>"))
    assert "ends in a colon" in found


@pytest.mark.parametrize(
    "title, lead, before, fault",
    [
        ("Step 1: Vote In etcd", "It ticks.", "s-limits", ""),
        ("Step 1: Vote In etcd", "It ticks.", "s-code", "must follow a slide of “Step 1: Vote”"),
        ("In etcd", "It ticks.", "s-limits", "have that title"),
        ("Step 1: Vote In etcd", "", "s-limits", "states no point"),
    ],
)
def test_a_go_slide_follows_its_step_and_states_a_point(title, lead, before, fault):
    go = '<figure class="excerpt x-etcd"><a>raft.go</a></figure>'
    chapter = CHAPTER.replace("</section>", f"<details open>{go}</details></section>", 1)
    slide = f'<section><h2>{title}</h2><div><p class="s-lead">{lead}</p>{go}</div></section>'
    following = f'<section class="{before}"'
    found = decks.problems(chapter, DECK.replace(following, slide + following))
    assert [fault in one for one in found] == [True] * bool(fault)


@pytest.mark.parametrize("order", ["aqh", "ahq", "qha", "qh"])
def test_a_deck_shows_an_attempt_before_its_harm(order):
    attempt, question = (
        '<figure class="x-attempt" id="attempt-a"></figure>',
        '<section class="s-check"></section>',
    )
    slides = {
        "a": f'<section class="s-x"><div>{attempt}</div></section>',
        "q": question,
        "h": '<section class="s-x"><div class="b-harm attempt-a"></div></section>',
    }
    deck = DECK.replace(question, "".join(map(slides.get, order)))
    found = list(decks.problems(CHAPTER.replace("<article>", f"<article>{attempt}"), deck))
    assert len(found) == (order[0] != "a")
