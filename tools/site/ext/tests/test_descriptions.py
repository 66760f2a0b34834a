"""Where a page's description comes from, and how it is written into the page."""

from bookext import descriptions

FIRST = "<p>Short.</p><p>The <em>first</em> paragraph that is long enough\nfor a preview.</p>"
PROMISE = '<p class="chapter-promise">Keys &amp; their <code>TTL</code>.</p>'


def test_a_meta_field_takes_precedence_over_the_promise_and_the_first_paragraph() -> None:
    meta = '<meta content="From meta." name="description" />\n'
    assert descriptions.description(FIRST + PROMISE, meta) == "From meta."
    assert descriptions.description(FIRST + PROMISE) == "Keys & their TTL."
    assert descriptions.description(FIRST).startswith("The first paragraph that is long enough for")
    assert descriptions.description("") == descriptions.DEFAULT


def test_a_long_paragraph_is_cut_after_a_sentence() -> None:
    text = descriptions.description(f"<p>{'The leader appends an entry. ' * 30}</p>")
    assert len(text) <= descriptions.MAX_LENGTH and text.endswith("entry.")


def test_tags_escape_their_values() -> None:
    tags = descriptions.tags("A <b>", 'Say "hi"', "Book")
    assert '<meta property="og:title" content="A &lt;b&gt;">' in tags
    assert tags.count('content="Say &quot;hi&quot;"') == 2 and "twitter:card" in tags


def test_a_lead_in_does_not_describe_a_page() -> None:
    lead_in = "<p>Your cluster has a leader, but the leader keeps the data to itself:</p>"
    assert descriptions.description(lead_in + FIRST).startswith("The first paragraph")


def test_a_published_site_has_a_preview_image() -> None:
    assert "og:image" not in descriptions.tags("A", "B", "Book")
    for url in ("https://example.org/raft", "https://example.org/raft/"):
        tags = descriptions.tags("A", "B", "Book", url)
        assert '"og:image" content="https://example.org/raft/_static/preview.png"' in tags


def test_a_table_cell_does_not_describe_a_page() -> None:
    table = '<table class="a"><td><p>want to write only a state machine, and no more</p></table>'
    assert descriptions.description(table + FIRST).startswith("The first paragraph")
