"""Tests which content of a page the slides show."""

import re
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from docutils import nodes

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import deck, deck_answers, deck_points, deck_primer, deck_text, slides  # noqa: E402
from bookext.nodes import make, raw  # noqa: E402
from weave.etcd import listing  # noqa: E402


def excerpt(*lines, css="excerpt x-newborn"):
    code = "".join(f'<ins class="x-line x-add" data-n="1">{line}\n</ins>' for line in lines)
    return raw(f'<figure class="{css}"><pre><code>{code}</code></pre></figure>')


def cue(text, title="", **options):
    options = {name: options.get(name, []) for name in deck_points.OPTIONS}
    heading = make("span", *[nodes.Text(title)] * bool(title))
    return deck_points.on_slide("", heading, prose(text), classes=["on-slide"], **options)


@pytest.fixture
def warnings(monkeypatch):
    found = []
    for logger in (deck.logger, deck_points.logger):
        monkeypatch.setattr(
            logger, "warning", lambda text, *more, location: found.append(text % more)
        )
    return found


def section(title, *parts):
    return nodes.section("", nodes.title("", title), *parts)


def page(*parts):
    tree = nodes.container("", section("Log", *parts))
    deck_points.attach_cues(None, tree, "log")
    return tree


def kinds(found):
    return [slide.kind for slide in found]


def prose(source):
    pieces = enumerate(source.split("``"))
    parts = (nodes.literal("", text) if at % 2 else nodes.Text(text) for at, text in pieces)
    return nodes.paragraph(source, "", *parts)


def step_of(*parts):
    """Returns the slides of a step. A string stands for a paragraph."""
    body = (prose(part) if isinstance(part, str) else part for part in parts)
    return deck.slides(page(section("Step 1", *body)))[1:]


def lines_on(slide):
    return re.sub(r"<.*?>", "", text_of(slide.shown)).splitlines()


def test_a_step_shows_only_the_excerpt_that_has_a_cue():
    chosen = excerpt("void tick() {", "  log();", "  beat();", "}")
    parts = excerpt("other();"), cue("Time passes.", "Ticks", omit=["log"]), chosen
    [slide] = step_of("Why.", *parts)
    assert lines_on(slide) == ["void tick() {", "  ⋯", "  beat();", "}"]
    assert (text_of(slide.title), text_of(slide.lead)) == ("Ticks", "Time passes.")
    assert text_of(slide.notes) == "Why."


def test_a_cue_leaves_the_page():
    assert page(cue("Time passes."), excerpt("a")).next_node(deck_points.on_slide) is None


@pytest.mark.parametrize(
    ("options", "count"),
    [
        ({"show": ["10-20"], "mark": ["12"]}, 0),
        ({"mark": ["21"]}, 1),
        ({"show": ["5-12"]}, 1),
        ({"omit": ["15"]}, 1),
        ({"mark": ["return"]}, 1),
    ],
)
def test_a_cue_is_compared_with_the_range_of_etcds_listing(warnings, options, count):
    page(cue("A.", **options), nodes.container(listing=listing.parse("log.go#L10-L20", "14-16")))
    assert len(warnings) == count


def test_prose_inside_an_excerpt_becomes_the_notes_of_one_slide():
    whole, between = excerpt("a", "b").astext(), prose("Why.")
    pieces = nodes.Element("", excerpt("a"), between, excerpt("b"), excerpt=whole)
    slide = deck.slides(page(section("Step", cue("A."), pieces)))[-1]
    assert (slide.shown[0].astext(), slide.notes) == (whole, [between])


def test_a_cue_that_no_longer_matches_its_code_is_reported(warnings):
    step_of(cue("A.", show=["gone"]), excerpt("a"))
    assert warnings == ["on-slide: “gone” must match one line of the excerpt, not 0"]


@pytest.mark.parametrize(
    "after", [["A paragraph."], [raw('<details><figure class="excerpt">')], []]
)
def test_a_cue_before_a_paragraph_or_a_fold_or_at_the_end_is_reported(warnings, after):
    assert step_of(cue("A."), *after) == []
    assert warnings == ["on-slide: the next block has no slide to caption"]


def test_an_injected_bug_keeps_its_answer_in_the_notes():
    changed = excerpt("a = 0;", css="excerpt x-broken")
    box = nodes.container("", changed, prose("It hangs."), classes=["b-break"], scope="vote")
    box["in_context"] = changed.astext()
    [slide] = step_of(cue("``a`` counts."), box)
    assert (slide.kind, text_of(slide.title)) == ("break", "What breaks in vote?")
    assert (lines_on(slide), text_of(slide.notes)) == (["a = 0;"], "It hangs.")


def test_slides_keep_the_order_of_the_page():
    before, after = (make("figure", raw("<svg/>"), class_="picture") for _ in range(2))
    found = step_of(before, cue("Look."), excerpt(*"abc"), after)
    assert kinds(found) == ["picture", "code", "picture"]


def test_the_question_is_followed_by_the_key_idea_and_its_picture():
    emphasized = [nodes.emphasis("", words) for words in ("log", "Who leads?", "nil")]
    picture = make("figure", raw("<svg/>"), class_="picture")
    idea = nodes.paragraph("", "One vote each.")
    problem = section("The problem", nodes.paragraph("", "", *emphasized), idea, picture)
    problem["ids"] = ["the-problem"]
    [_, question, answer] = deck.slides(page(problem))
    assert text_of(question.title) == "Who leads?"
    assert (answer.kind, text_of(answer.lead), answer.shown) == (
        "idea",
        idea.astext(),
        [picture[0]],
    )


@pytest.mark.parametrize(
    "calls, expected", [((4, 3, 3), [[4], [3, 3]]), ((1, 12), [[1, 4], [8]]), ((2, 2), [[2, 2]])]
)
def test_a_call_path_continues_at_a_hand_off_unless_a_slide_would_be_too_full(calls, expected):
    parts = [prose("A put")]
    for count in calls:
        items = (nodes.list_item("", prose("call")) for _ in range(count))
        leg = nodes.container(
            "", prose("loop"), nodes.bullet_list("", *items), classes=["walk-leg"]
        )
        parts += [leg, nodes.paragraph("", "channel", classes=["walk-hand-off"])]
    found = step_of(nodes.container("", *parts[:-1], prose("key"), classes=["b-walk"]))
    lists = (slide.shown[0].findall(nodes.bullet_list) for slide in found)
    assert [list(map(len, legs)) for legs in lists] == expected


@pytest.mark.parametrize("aside", [" (``w``)", ", ``st.w``"])
def test_a_call_path_omits_the_variables_that_the_slide_does_not_show(aside):
    calls = nodes.bullet_list("", nodes.list_item("", prose(f"Calls ``Save`` on the WAL{aside}.")))
    leg = nodes.container("", prose("loop"), calls, classes=["walk-leg"])
    [slide] = step_of(nodes.container("", prose("A put"), leg, prose("key"), classes=["b-walk"]))
    assert slide.shown[0][0][1].astext() == "Calls Save on the WAL."


def test_a_listing_of_etcd_gets_a_slide_with_its_caption():
    figure = excerpt("a")
    box = nodes.container("", figure, nodes.paragraph("", "Notice."), classes=["b-etcd"])
    [_, slide] = deck.slides(page(section("How etcd does it", box)))
    assert (lines_on(slide), text_of(slide.lead)) == (["a"], "Notice.")


def test_answers_go_into_the_speaker_notes():
    answer = make("div", nodes.Text("Because."), class_="folded")
    question = make("details", make("summary", nodes.Text("Why?")), answer, class_="question")
    [_, check] = deck.slides(page(section("Self-check", question)))
    assert check.title[0].astext() == "Why?" and not check.shown and check.notes == [answer]


def test_a_question_after_a_picture_shows_that_picture():
    picture = make("figure", raw("<svg/>"), class_="picture")
    question = make("details", make("summary", nodes.Text("Why?")), make("div"), class_="question")
    [_, asked] = step_of(picture, question)
    assert (asked.kind, asked.shown, text_of(asked.lead)) == ("ask", [picture[0]], "Why?")


def test_a_translated_heading_of_the_summary_keeps_its_full_stop():
    parts = nodes.strong("", "批次"), nodes.Text("。先封闭。")
    card = make("section", nodes.paragraph("**Batch.** Close it.", "", *parts), class_="card")
    [slide] = step_of(card)
    assert [line.astext() for line in slide.shown[0]] == ["批次。", "先封闭。"]


def text_of(found):
    return "".join(node.astext() for node in found)


@pytest.mark.parametrize("rest", ["\nIt returns 2.", " It returns 2.", ""])
def test_a_sentence_keeps_its_markup(rest):
    first = next(deck_text.sentences(prose(f"In v3.7, ``a. B`` waits\nfor 0.5 s.{rest}")))
    assert text_of(first) == "In v3.7, a. B waits\nfor 0.5 s." and first[1].tagname == "literal"


def test_a_picture_has_a_slide_with_its_caption():
    drawing, caption = raw("<svg/>"), nodes.paragraph("", "A tree.\nIt has leaves.")
    figure = make("figure", drawing, make("figcaption", caption), class_="picture")
    bare = make("figure", raw("<svg/>"), class_="picture")
    [_, first, second] = deck.slides(page(section("Pages", figure, bare)))
    assert (first.kind, text_of(first.title), text_of(first.lead)) == (
        "picture",
        "Pages",
        text_of([caption]),
    )
    assert first.shown == [drawing] and first.notes == [caption] and second.lead == []


def test_an_interactive_figure_with_its_own_title_still_links_to_its_controls():
    figure = make("figure", raw('<p class="figure-sentence">On.'), class_="picture", id="f")
    [slide] = step_of(cue("Look.", "Timers"), figure)
    assert text_of(slide.title) == '<a href="#f">Timers</a>'


def scene(attributes):
    figure = make(
        "figure",
        make("p", make("span"), nodes.Text("Why lines 2 to 4?"), class_="scene-question"),
        raw(f'<raft-scene until="4" {attributes}><g data-seq="9"></g></raft-scene>'),
        make("span", nodes.Text("The vote is lost."), class_="scene-title"),
        make("details", make("summary"), make("div", prose("A crash.")), class_="answer"),
        class_="scene",
        id="scene-1",
    )
    figure["scene"], figure["asks_about_all"] = "lost_vote", False
    return figure


def test_a_cluster_rests_at_its_question_and_then_at_its_end():
    asked, answered = step_of(scene("cluster"))
    assert asked.shown[0]["attrs"] == {"class": "s-stage", "data-at": 4, "data-cited": "2 3 4"}
    assert answered.shown[0]["attrs"] == {"class": "s-stage"}
    assert "lost" not in text_of(asked.title + asked.lead + asked.shown)
    assert text_of(answered.title) == "The vote is lost" and "A crash." in text_of(answered.lead)


def test_a_chart_is_shown_up_to_its_question_and_then_whole():
    found = step_of(scene('recorded="not a cluster"'))
    assert [slide.shown[0]["lines"] for slide in found] == [4, None]


@pytest.mark.parametrize("answer, expected", [("It is late.", False), ("See line 3.", True)])
def test_a_chart_has_line_numbers_only_if_its_text_cites_one(answer, expected):
    figure = scene('recorded="not a cluster"')
    del figure[0]  # the question cites lines
    [slide] = step_of(cue(answer), figure)
    assert slide.shown[0]["is_numbered"] == expected


def test_a_chart_opens_on_the_lines_of_its_cue_and_then_shows_all_of_them():
    asked, answered = (s.shown[0] for s in step_of(cue("So.", show=["2-3"]), scene("")))
    assert (asked["focus"], asked["lines"], answered["focus"]) == ([1, 3], 4, [2, 3])
    answered["scene"] = "leaders_snapshot"
    app = Mock(srcdir=EXT.parents[2], config=Mock(book_words={}))
    focus, whole = deck.deck_scene.draw(app, answered, "chart").split("</svg>")[:2]
    assert re.findall(r'data-seq="(\d+)', focus) == ["2", "3"] and "fade-out" in focus
    assert 'data-seq="1"' in whole and 'data-seq="17"' in whole


@pytest.mark.parametrize(
    "options", [{"show": ["9-3"]}, {"show": ["vote"]}, {"mark": ["3"]}, {"show": ["10"]}]
)
def test_a_scene_rejects_other_options(warnings, options):
    step_of(cue("So.", **options), scene(""))
    assert len(warnings) == 1


def test_a_cue_gives_a_scene_its_answer_and_the_line_at_which_it_rests():
    [_, answered] = step_of(cue("See line 6.", show=["7"]), scene("cluster"))
    assert answered.shown[0]["attrs"] == {"class": "s-stage", "data-at": 7, "data-cited": "6"}
    assert text_of(answered.lead).endswith("See line 6.")


def test_a_translation_keeps_the_slide_of_the_limits():
    def limit(text):
        # A translation has an escaped space before its markup.
        parts = nodes.Text("\0 "), nodes.strong("", text), nodes.Text("原因。")
        return nodes.paragraph("**A limit.** Why.", "", *parts)

    title = nodes.title("What it does not guarantee", "不保证什么")
    [_, slide] = deck.slides(page(nodes.section("", title, limit("会丢。"), limit("会慢。"))))
    assert (slide.kind, text_of(slide.shown)) == ("limits", "会丢。会慢。")


def test_a_primer_shows_its_run_and_its_points_but_no_prose_or_solution():
    caption = make("span", nodes.Text("Lost"), class_="scene-title")
    run = make("figure", raw("<cluster-run></cluster-run>"), caption, class_="scene")
    listed = nodes.bullet_list("", nodes.list_item("", prose("Save first.")))
    points = nodes.container("", make("span"), listed, classes=["on-slide"])
    solution = make("details", nodes.literal_block("", "solved", language="cpp"))
    [_, *found] = deck_primer.slides(page(prose("It fails."), run, points, solution))
    assert [text_of(slide.shown) for slide in found] == [run[0].astext(), "Save first."]
    assert text_of(found[1].notes) == "It fails."
    assert "play/animation/start.js" in slides.page("", "<cluster-run>", "")


def test_content_fills_its_slides_evenly():
    assert deck_text.divided([4, 3, 2, 6], sum, 10) == [[4, 3], [2, 6]]


@pytest.mark.parametrize(
    "file, line, expected",
    [
        ("a.cpp", "int middle() {", ["fill"]),
        ("b.cpp", "int middle() {", []),
        ("a.cpp", "  use(middle());", []),
        ("a.cpp", "  if (a &lt; b) save();", ["hunt"]),
    ],
)
def test_code_answers_an_exercise_only_if_it_shows_the_exercise_s_lines(file, line, expected):
    history = Mock()
    history.text.return_value = "int middle() {\n}\nvoid f() {\n  use(middle());\n}"
    history.index().matches.return_value = [Mock(file="code/a.cpp", line=1, last_line=2)]
    fill = Mock(kind="fill", holes=[Mock(symbol="raft::middle")], bugs=[])
    hunt = Mock(kind="hunt", holes=[], bugs=[Mock(file="code/a.cpp", find="if (a < b)")])
    html = f'<span class="x-file">{file}</span>{excerpt(line, "}").astext()}'
    assert [one.kind for one in deck_answers.answered(html, [fill, hunt], history)] == expected


@pytest.mark.parametrize("kind", ["code", "ask", "idea"])
@pytest.mark.parametrize("hole, is_labelled", [("raft::middle", True), ("raft::other", False)])
def test_every_slide_with_an_attempt_at_a_fill_names_the_exercise(
    monkeypatch, kind, hole, is_labelled
):
    history, attempt = Mock(), Mock()
    history.index().matches = lambda name: [attempt.symbol] * (name == "raft::middle")
    fill = Mock(kind="fill", id="a/b", holes=[Mock(symbol=hole)], bugs=[])
    monkeypatch.setattr(slides, "_exercises", lambda root: [fill])
    monkeypatch.setattr(slides.base, "history", lambda: history)
    monkeypatch.setattr(slides.attempts, "named", lambda *_: attempt)
    monkeypatch.setattr(slides.Writer, "html", lambda _, found: text_of(found))
    figure = '<figure class="excerpt x-attempt" id="attempt-a"><figcaption></figcaption></figure>'
    html = slides.Writer(Mock(srcdir=""), Mock(), None).slide(deck.Slide(kind, [], [raw(figure)]))
    assert ("part of the answer to the exercise a/b" in html) == is_labelled


def test_links_lead_from_the_deck_to_the_pages():
    moved = slides.relocated('<a href="#a"><a href="../glossary.html#b">', "docs/evening/store")
    assert moved == '<a href="../docs/evening/store.html#a"><a href="../docs/glossary.html#b">'


def test_go_follows_the_first_slide_of_its_step_and_has_its_title():
    go = nodes.container("", excerpt("tick()"), prose("A footnote."), classes=["b-etcd"])
    found = step_of(cue("The point."), go, cue("Ours."), excerpt("tick();"))
    assert [(text_of(slide.title), text_of(slide.lead)) for slide in found] == [
        ("Step 1", "Ours."),
        ("Step 1 In etcd", "The point."),
    ]


def test_a_sentence_that_introduces_a_listing_is_not_a_limit():
    texts = "**In etcd,** a struct has them.", "**In our code,** ``a.b`` has these\nfields:"
    assert kinds(deck.slides(page(section("What a node stores", *map(prose, texts))))) == ["first"]
