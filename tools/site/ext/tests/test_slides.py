"""Tests which content of a page the slides show, and how a tall picture is split."""

import re
import sys
from pathlib import Path

import pytest
from docutils import nodes

EXT = Path(__file__).resolve().parents[1]
sys.path[:0] = [str(EXT), str(EXT.parents[2] / "tools")]

from bookext import deck, deck_code, deck_primer, slides  # noqa: E402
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
        in_context="<figure>void vote() {</figure>",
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
    assert shown.shown == [long] and shown.notes == [step[1]]
    found = deck.slides(page(step, section("Prove it", planted("vote = 1;"))))
    assert kinds(found) == ["first", "code", "break"]
    assert found[1].shown == [buggy] and found[2].notes[0].astext() == "because"
    assert text_of(found[2].title) == "What breaks in vote?" and "vote() {" in text_of(
        found[2].shown
    )


def test_long_code_continues_on_further_slides():
    lines = [f"line{number};" for number in range(60)]
    [_, *parts] = deck.slides(page(section("Step 1", excerpt(*lines))))
    shown = [re.findall(r"line\d+;", text_of(part.shown)) for part in parts]
    assert shown == [lines[:15], lines[15:30], lines[30:45], lines[45:]]


def test_a_step_without_code_shows_its_main_sentences():
    step = section("Step 2: Batch", nodes.paragraph("", "Writes share an fsync.\nIt is slow."))
    [_, slide] = deck.slides(page(step))
    assert (slide.kind, text_of(slide.shown)) == ("points", step[1].astext())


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
        return nodes.container("", *(nodes.paragraph("", "call") for _ in range(6)))

    def hand_off():
        return nodes.paragraph("", "channel", classes=["walk-hand-off"])

    parts = nodes.paragraph("", "A put"), leg(), hand_off(), leg(), hand_off(), leg()
    walk = nodes.container("", *parts, nodes.paragraph("", "key"), classes=["b-walk"])
    [_, first, second] = deck.slides(page(section("How etcd does it", walk)))
    assert [len(slide.shown[0]) for slide in (first, second)] == [3, 2] and first.kind == "walk"


def test_a_listing_of_etcd_gets_a_slide_with_its_caption():
    figure = nodes.raw("", '<figure class="excerpt"><span class="x-line">a</span>', format="html")
    box = nodes.container("", figure, nodes.paragraph("", "Notice."), classes=["b-etcd"])
    [_, slide] = deck.slides(page(section("How etcd does it", box)))
    assert (slide.shown, slide.lead) == ([figure], ["Notice."])


def test_answers_go_into_the_speaker_notes():
    answer = make("div", nodes.Text("Because."), class_="folded")
    question = make("details", make("summary", nodes.Text("Why?")), answer, class_="question")
    [_, check] = deck.slides(page(section("Self-check", question)))
    assert check.title[0].astext() == "Why?" and not check.shown and check.notes == [answer]


@pytest.mark.parametrize("height", [120, 400, 760, 1500])
def test_the_parts_of_a_picture_cover_it_and_cut_no_row(height):
    rows = [float(top) for top in range(45, height - 20, 30)]
    parts = slides.windows(rows, height)
    assert parts[0][0] < rows[0] and parts[-1][1] == height
    assert all(end == begin for (_, end), (begin, _) in zip(parts, parts[1:]))
    assert all(end in rows for _, end in parts[:-1])
    assert all(0 < end - begin <= slides.WINDOW + 30 for begin, end in parts)


def text_of(found):
    return "".join(node.astext() for node in found)


@pytest.mark.parametrize("rest", ["\nIt returns 2.", " It returns 2.", ""])
def test_a_step_has_its_first_sentence_with_its_markup(rest):
    name, after = nodes.literal("", "a. B"), nodes.Text(f" waits\nfor 0.5 s.{rest}")
    text = nodes.paragraph("", "", nodes.Text("In v3.7, "), name, after)
    [_, step] = deck.slides(page(section("Step 1", text, excerpt("a", "B", "c"))))
    assert text_of(step.lead) == "In v3.7, a. B waits\nfor 0.5 s." and step.lead[1] is name
    assert step.notes == [text]


def test_a_sentence_that_would_displace_the_code_stays_in_the_notes():
    text = nodes.paragraph("", "word " * 99)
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


def test_a_scene_pauses_before_the_rows_that_answer_its_question():
    tops = [50.0, 80.0, 80.0, 110.0, 140.0]  # the second and third events share a row
    assert slides.first_row_after(tops, 3) == 110 and slides.first_row_after(tops, 5) == 0
    assert [end for _, end in slides.paused(sorted(set(tops)), 170, 110, 300)] == [110, 170]


def test_a_sentence_that_only_announces_a_list_is_no_lead():
    texts = [nodes.paragraph("", t) for t in ("A node meets two kinds of failure.", "It stops.")]
    [_, step] = deck.slides(page(section("Step 1", *texts, excerpt(*"abc"))))
    assert text_of(step.lead) == "It stops."


def test_a_step_shows_the_function_that_its_title_and_opening_name():
    caption = '<figcaption><span class="x-scope">settleTerm</span></figcaption><pre>'
    subject = raw(excerpt(*"abc").astext().replace("<pre>", caption))
    opening = nodes.paragraph("", "", nodes.literal("", "settleTerm"))
    step = section("Step 3: Compare terms", opening, subject, excerpt(*["term"] * 9))
    assert deck.slides(page(step))[1].shown == [subject]


def test_each_part_of_a_long_table_has_its_heading_and_legend():
    legend = nodes.paragraph("", "", nodes.literal("", "width"), nodes.Text(" is a range.\nLook."))
    table = nodes.literal_block("", "$ run\nwidth terms" + "\n1 2" * 18)
    run = nodes.container("", table, classes=["b-run"])
    [_, *parts] = deck.slides(page(section("Timeouts", nodes.paragraph("", "Hi."), legend, run)))
    expected = ("width is a range.", "$ run\nwidth terms" + "\n1 2" * 9)
    assert [(text_of(part.lead), text_of(part.shown)) for part in parts] == [expected] * 2


def test_a_translated_step_keeps_its_slide_and_is_split_into_sentences():
    text = nodes.paragraph("", "", nodes.Text("先保存。"), nodes.literal("", "send"))
    step = nodes.section("", nodes.title("Step 1", "第 1 步"), text)
    assert kinds(deck.slides(page(step))) == ["first", "points"]
    assert list(map(text_of, deck_code.sentences(text))) == ["先保存。", "send"]


def test_a_primer_shows_its_run_but_no_solution():
    run = make("figure", raw("<cluster-run>"), class_="scene")
    solution = make("details", nodes.literal_block("", "solved", language="cpp"))
    found = deck_primer.slides(page(nodes.paragraph("", "It fails.\nWatch:"), run, solution))
    assert [text_of(slide.shown) for slide in found] == ["", "<cluster-run>"]
    assert text_of(found[1].lead) == "It fails.\nWatch:"
    assert "play/animation/start.js" in slides.page("", "<cluster-run>", [], "")


def primer(*parts):
    """Returns the slides of a primer's section. A string stands for a paragraph."""
    body = (nodes.paragraph("", part) if isinstance(part, str) else part for part in parts)
    return deck_primer.slides(page(nodes.paragraph("", "Opening."), section("Votes", *body)))[1:]


def words_on(found):
    return [re.findall(r"\w+", " ".join(n.astext() for n in s.lead + s.shown)) for s in found]


def playing():
    return make("figure", raw("<run>"), class_="scene")


@pytest.mark.parametrize(("before", "after"), [("Watch.", "Boxes."), ("请看。", "方框。")])
def test_a_run_shares_its_slide_with_the_paragraphs_around_it(before, after):
    found = primer(before, playing(), after, "More.\n" * 20)
    assert words_on(found) == [[before[:-1], "run", after[:-1]], ["More"] * 20]


@pytest.mark.parametrize("colon", [":", "："])
def test_a_short_listing_shares_its_slide_with_the_text_around_it(colon):
    code = nodes.literal_block("", "code", language="cpp")
    found = primer(playing(), f"Given{colon}", code, "Why.")
    assert words_on(found) == [["run"], ["Given", "code", "Why"]]


def test_measured_results_are_shown_with_the_text_about_them():
    table = nodes.container("", nodes.literal_block("", "33", language="text"), classes=["b-run"])
    found = primer("Counts:", raw("<details>"), table, raw("</details>"), "Slow.")
    assert words_on(found) == [["Counts", "33", "Slow"]]


def test_the_text_of_a_section_fills_its_slides_evenly():
    found = primer(*("Line.\n" * count for count in (4, 3, 2, 6)))
    assert list(map(len, words_on(found))) == [7, 8]


def test_forty_chinese_characters_take_two_lines():
    assert [deck_primer.lines([nodes.paragraph("", t)]) for t in ("ab" * 40, "字" * 40)] == [1, 2]


def test_links_lead_from_the_deck_to_the_pages():
    moved = slides.relocated('<a href="#a"><a href="../glossary.html#b">', "docs/evening/store")
    assert moved == '<a href="../docs/evening/store.html#a"><a href="../docs/glossary.html#b">'


def test_code_is_divided_at_a_blank_line_and_loses_its_folded_comments():
    html = excerpt("// old", *"a" * 5, "", *"b" * 16).astext().replace("x-add", "x-comment", 1)
    parts = [re.sub(r"<.*?>|\n", "", part.astext()) for part in deck_code.in_parts(raw(html))]
    assert parts == ["a" * 5, "b" * 16]
