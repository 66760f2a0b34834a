"""Tests that the summary of `./book test` shows every skipped test with its reason."""

from book.checks import display, engine, pages, player, released
from book.checks.outcome import Check, Context, Outcome, combined, of_junit
from book.common import process

DONE = process.Done(0, "", 0.1)


def test_the_summary_counts_skipped_tests_apart_from_skipped_checks(here, capsys):
    parts = [Outcome(3, skipped_tests=("no IPv6", "no scripts")), Outcome(2)]
    parts[1].skip_test("no scripts")
    checks = [
        Check("units", "", lambda _: combined(parts), ("book",), has_tests=True),
        Check("browser", "", lambda _: Outcome(skipped="no chromium"), ("book",)),
    ]
    for is_reused in (False, True):
        results = engine.Run(checks, Context(quick=True)).all()
        assert results["units"][0].cached == is_reused
        assert display.summary(checks, results, 1.0) == 0
        output = capsys.readouterr().out
        assert "units: 5 passed, 3 tests skipped" in output
        assert output.splitlines()[-7:] == [
            "Skipped 1 check:",
            "  browser: no chromium",
            "Skipped 3 tests:",
            "  1 in units: no IPv6",
            "  2 in units: no scripts",
            "all checks took 1.0 s",
            "5 passed, 0 failed",
        ]


def test_the_reasons_of_googletest_and_pytest_are_read(tmp_path):
    report = tmp_path / "r.xml"
    report.write_text(
        '<testsuites><testsuite tests="4" skipped="3">'
        '<testcase><skipped message="code/a_test.cpp:36&#x0A;no IPv6&#x0A;"/></testcase>'
        '<testcase><skipped message="code/a_test.cpp:40&#x0A;"/></testcase>'
        '<testcase><skipped type="pytest.skip" message="no Go">a.py:3: no Go</skipped></testcase>'
        "</testsuite></testsuites>"
    )
    outcome = of_junit(report, DONE)
    assert outcome.passed == 1
    assert outcome.skipped_tests == ("no IPv6", "no reason was given", "no Go")


def test_the_reasons_of_node_are_read():
    tap = "ok 1 - plays\n    ok 2 - finds # SKIP no API reference\n# pass 1\n# fail 0\n"
    assert player.judged(process.Done(0, tap, 0.1)).skipped_tests == ("no API reference",)


def test_missing_slides_are_blamed_on_npm_only_if_it_has_failed(tmp_path, monkeypatch):
    (tmp_path / "index.html").write_text("<p>")
    (tmp_path / "listing").write_text("index.html\nslides/log.html\n")
    monkeypatch.setattr(released.check, "__defaults__", (tmp_path / "listing", ()))
    monkeypatch.setattr(pages, "ensure_pages", lambda: None)
    monkeypatch.setattr(pages, "PAGES", tmp_path)
    monkeypatch.setattr(pages, "REVEAL", tmp_path / "reveal.js")
    outcome = pages.links(Context())
    assert outcome.ok and "npm could not install reveal.js" in outcome.skipped_tests[0]

    pages.REVEAL.touch()
    outcome = pages.links(Context())
    assert outcome.failed == 1 and not outcome.skipped_tests and "slides/log.html" in outcome.log
