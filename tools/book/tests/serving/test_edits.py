"""The server learns of edits from notifications, and polls only if it gets none."""

from book.serving import edits


def test_an_edit_in_a_subfolder_ends_the_wait_and_reading_does_not(tmp_path):
    page = tmp_path / "docs" / "reference" / "a.rst"
    page.parent.mkdir(parents=True)
    page.write_text("old")
    waiting = edits.Edits(tmp_path)
    assert waiting.seconds == edits.SECONDS_WITH_NOTIFICATIONS
    waiting.seconds = 0.2
    page.read_text()
    assert not waiting.wait()
    waiting.seconds = 60
    page.write_text("new")
    assert waiting.wait()


def test_at_the_limit_of_watched_folders_the_files_are_polled(tmp_path, monkeypatch):
    def start(_):
        raise OSError("inotify watch limit reached")

    monkeypatch.setattr(edits.Observer, "start", start)
    assert edits.Edits(tmp_path).seconds == edits.SECONDS_WITHOUT_NOTIFICATIONS
