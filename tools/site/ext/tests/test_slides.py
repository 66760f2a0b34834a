"""Tests which content of a page the slides show, and how they shorten it."""

import re
import sys
from pathlib import Path
from unittest.mock import Mock

import pytest
from docutils import nodes

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import deck, deck_abridge, deck_answers, deck_primer, deck_text, slides  # noqa: E402
from bookext.nodes import make, raw  # noqa: E402


def excerpt(*lines, css="excerpt x-newborn"):
    code = "".join(f'<ins class="x-line x-add" data-n="1">{line}\n</ins>' for line in lines)
    return raw(f'<figure class="{css}"><pre><code>{code}</code></pre></figure>')


def planted(line):
    removed = f'<del class="x-line" data-o="1">{line}\n</del>'
    return nodes.container(
        "",
        raw(f'<figure class="excerpt x-broken">{removed}</figure>'),
        nodes.paragraph("", "because"),
        classes=["b-break"],
        scope="vote",
        in_context=excerpt("void vote() {").astext(),
    )


def section(title, *parts):
    return nodes.section("", nodes.title("", title), *parts)


def page(*parts):
    return nodes.container("", section("Log", *parts))


def kinds(found):
    return [slide.kind for slide in found]


def test_a_step_prefers_the_excerpt_that_a_break_it_changes():
    long, buggy = excerpt(*"abcdefgh"), excerpt("x", "vote = 1;", "y")
    folded = raw(f"<details>{excerpt(*'abcdefghijk').astext()}</details>")
    step = section("Step 1", nodes.paragraph("", "why"), folded, long, buggy)
    [_, shown] = deck.slides(page(step))
    assert text_of(shown.shown) == long.astext() and shown.notes == [step[1]]
    found = deck.slides(page(step, section("Prove it", planted("vote = 1;"))))
    assert kinds(found) == ["first", "code", "break"]
    assert text_of(found[1].shown) == buggy.astext() and found[2].notes[0].astext() == "because"
    assert text_of(found[2].title) == "What breaks in vote?" and "vote() {" in text_of(
        found[2].shown
    )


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


def test_long_code_keeps_the_function_that_the_text_introduces():
    first, second = ([f"void {name}() {{", *["  work();"] * 12, "}"] for name in ("send", "take"))
    for name, expected in (("send", first), ("take", second)):
        [slide] = step_of(f"Call ``{name}``:", excerpt("// Both.", *first, "", *second))
        assert lines_on(slide) == expected


def test_a_long_function_loses_the_block_that_the_text_does_not_mention():
    vote, log = (["  if (a) {", *[f"    {name}();"] * 10, "  }"] for name in ("vote", "log"))
    [slide] = step_of(excerpt("void f() {", *vote, *log, "}"), "``vote`` matters.")
    assert lines_on(slide) == ["void f() {", *vote, "  if (a) {", "    ⋯", "  }", "}"]


def test_a_long_class_keeps_the_whole_method_that_the_text_explains():
    add, take = ([f"  void {name}() {{", *["    work();"] * 9, "  }"] for name in ("add", "take"))
    [slide] = step_of(excerpt("struct Queue {", *add, *take, "};"), "``take`` blocks.")
    assert lines_on(slide) == ["struct Queue {", "  ⋯", *take, "};"]


def test_slides_keep_the_order_of_the_page():
    before, after = (make("figure", raw("<svg/>"), class_="picture") for _ in range(2))
    assert kinds(step_of(before, "Look:", excerpt(*"abc"), after)) == ["picture", "code", "picture"]


@pytest.mark.parametrize(
    "texts, expected",
    [
        (["Figure 7 shows six followers.", "Logs differ."], ""),
        (["Figure 7 shows six followers.", "``a`` searches:"], "a searches:"),
        (["``a`` does so."], ""),
        (["We must search.\n``a`` does so."], "We must search.\na does so."),
        (["``a`` therefore searches."], "a searches."),
    ],
)
def test_a_lead_is_about_the_code_and_can_be_read_alone(texts, expected):
    assert text_of(step_of(*texts, excerpt(*"abc"))[0].lead) == expected


def test_a_lead_states_the_purpose_of_the_step_rather_than_a_detail():
    code, detail = excerpt(*"abc"), "``b`` is signed."
    assert text_of(step_of("Logs differ.", code, detail)[0].lead) == "Logs differ."
    assert text_of(step_of("Logs differ.", "Search:", code)[0].lead) == "Logs differ. Search:"


def test_an_injected_bug_is_shown_among_whole_statements_without_comments():
    calls = ["  call(a,", "       b);"] * 12
    lines = ["void f() {", *calls, "  // Must be 1.", "  size = 0;", *calls, "}"]
    html = re.sub(r"x-add(?![^\n]*size)", "x-ctx", excerpt(*lines).astext())
    shown = deck_abridge.code_of(deck_abridge.around_change(html)).splitlines()
    assert shown == ["void f() {", "  ⋯", *calls[:6], "  size = 0;", *calls[:8], "  ⋯"]


def test_a_step_is_not_introduced_by_a_sentence_about_other_code():
    def about(name):
        return nodes.paragraph("", "", nodes.literal("", name), nodes.Text(" counts."))

    parts = about("tick"), excerpt("tick"), about("beat"), excerpt("beat", "tickle", "// tick")
    assert text_of(deck.slides(page(section("Step 7", *parts)))[1].lead) == "beat counts."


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


def test_a_long_call_path_continues_at_a_hand_off():
    def leg():
        return nodes.container("", *(nodes.paragraph("", "call") for _ in range(4)))

    def hand_off():
        return nodes.paragraph("", "channel", classes=["walk-hand-off"])

    parts = nodes.paragraph("", "A put"), leg(), hand_off(), leg(), hand_off(), leg()
    walk = nodes.container("", *parts, nodes.paragraph("", "key"), classes=["b-walk"])
    [_, first, second] = deck.slides(page(section("How etcd does it", walk)))
    assert [len(slide.shown[0]) for slide in (first, second)] == [2, 3] and first.kind == "walk"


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


def text_of(found):
    return "".join(node.astext() for node in found)


@pytest.mark.parametrize("rest", ["\nIt returns 2.", " It returns 2.", ""])
def test_a_lead_is_one_sentence_with_its_markup(rest):
    name, after = nodes.literal("", "a. B"), nodes.Text(f" waits\nfor 0.5 s.{rest}")
    text = nodes.paragraph("", "", nodes.Text("In v3.7, "), name, after)
    [_, step] = deck.slides(page(section("Step 1", excerpt("a", "B", "c"), text)))
    assert (
        text_of(step.lead) == "In v3.7, a. B waits\nfor 0.5 s."
        and step.lead[0][1].tagname == "literal"
    )
    assert step.notes == [text]


def test_a_sentence_that_would_displace_the_code_stays_in_the_notes():
    text = nodes.paragraph("", "word " * 99 + ":")
    [_, step] = deck.slides(page(section("Step 1", text, excerpt(*"abc"))))
    assert step.lead == [] and step.notes == [text]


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


def scene(attributes):
    figure = make(
        "figure",
        make("p", make("span"), nodes.Text("Why lines 2 to 4?"), class_="scene-question"),
        raw(f'<raft-scene until="4" {attributes}></raft-scene>'),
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


def test_a_step_shows_the_function_that_its_title_and_opening_name():
    caption = '<figcaption><span class="x-scope">settleTerm</span></figcaption><pre>'
    subject = raw(excerpt(*"abc").astext().replace("<pre>", caption))
    opening = prose("``settleTerm``")
    step = section("Step 3: Compare terms", opening, subject, excerpt(*["term"] * 9))
    assert text_of(deck.slides(page(step))[1].shown) == subject.astext()


def test_output_is_shown_only_with_a_sentence_that_explains_it():
    table = nodes.literal_block("", "$ run\nwidth terms" + "\n1 2" * 5)
    run = nodes.container("", table, classes=["b-run"])
    assert text_of(step_of("``width`` is a range.\nLook.", run)[0].lead) == "width is a range."
    assert step_of("It is fast.", run) == []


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
    assert deck_text.divided([4, 3, 2, 6], float, 10) == [[4, 3], [2, 6]]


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


def test_links_lead_from_the_deck_to_the_pages():
    moved = slides.relocated('<a href="#a"><a href="../glossary.html#b">', "docs/evening/store")
    assert moved == '<a href="../docs/evening/store.html#a"><a href="../docs/glossary.html#b">'
