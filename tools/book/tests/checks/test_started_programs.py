"""Tests how the check `readme-jobs` finds the jobs' checks, and the programs that those start."""

from book.checks import programs, registry, workflows


def test_programs_are_found_in_calls_and_in_commands(tmp_path):
    (tmp_path / "a.py").write_text(
        'process.run(["pgrep", name])\ncommand = ["ninja", "-C"]\nnames = ["blue"]\n'
        'if shutil.which("ccache"):\n    subprocess.run(("ccache", "-s"))\n'
    )
    assert programs.started_by(tmp_path / "a.py") == {"pgrep", "ninja"}


def test_the_programs_of_a_check_include_those_of_its_tests():
    [grading] = (check for check in registry.checks() if check.name == "grading")
    assert any("pgrep" in programs.started_by(each) for each in programs.sources_of(grading))


def test_a_job_has_a_set_up_and_the_selections_of_its_commands():
    jobs = {job.name: job for job in workflows.jobs("book.yml")}
    assert jobs["book-test"].selections[:2] == ["", "--deep"]  # from .ci/run
    assert jobs["book-test"].provided == ["go"]
    assert "--only grading" in jobs["exercises"].selections[0]
    assert jobs["exercises"].set_up[-1] == "sh tools/toolchain.sh"
