"""Reads the jobs of GitHub's workflows, so that the checks `readme-…` can rehearse them."""

import re
from dataclasses import dataclass
from itertools import takewhile
from pathlib import Path
from typing import Any

from ruamel.yaml import YAML

from book.common.paths import ROOT

FOLDER = ROOT / ".github" / "workflows"
# The values of GitHub's expressions in a fork. All others are empty.
EXPRESSIONS = {"github.server_url": "https://github.com", "github.repository": "owner/book"}
VARIABLES = {"GITHUB_REPOSITORY": "owner/book", "GITHUB_REPOSITORY_OWNER": "owner"}
# Gives a step the variables that earlier steps have written, as GitHub does.
RUNNER = """export GITHUB_ENV=/tmp/github-env GITHUB_OUTPUT=/tmp/github-output
GITHUB_SHA=$(cat "$0/.git/refs/heads/main") && export GITHUB_SHA
touch $GITHUB_ENV && exec env $(cat $GITHUB_ENV) "$@"
"""
PROVIDED = {"actions/setup-go": "go", "mamba-org/setup-micromamba": "micromamba"}


@dataclass(frozen=True)
class Job:
    name: str
    env: dict[str, str]
    commands: list[str]
    provided: list[str]  # the programs that its actions install

    @property
    def set_up(self) -> list[str]:
        """The commands before the first that calls the book."""
        return list(takewhile(lambda line: not re.search(r"\./book|\.ci/", line), self.commands))

    @property
    def selections(self) -> list[str]:
        """The options that select the checks of each `./book test`."""
        text = "\n".join(self.commands).replace(".ci/run", (ROOT / ".ci/run").read_text("utf-8"))
        calls = re.findall(r"\./book test\b(.*)", text)
        return [" ".join(re.findall(r"--only \S+|--deep|--all", call)) for call in calls]

    def installation(self) -> list[str]:
        """Returns commands that install what the job's checks need, and look for their programs."""
        python = "PYTHONPATH=tools:tools/site/ext build/venv/bin/python"
        provided = "".join(f" --provided {name}" for name in self.provided)
        return [
            "./book test --plan >/dev/null",  # creates the virtual environment
            *(f"{python} -m book.checks.programs {each}{provided}" for each in self.selections),
        ]

    def prefix(self, clone: Path) -> list[str]:
        """Returns the words that run a step with the job's variables."""
        variables = (f"{name}={value}" for name, value in (VARIABLES | self.env).items())
        return ["env", *variables, "sh", "-ec", RUNNER, str(clone)]


def jobs(*files: str) -> list[Job]:
    """Returns the jobs that run in a container, once for each row of a matrix's `include`."""
    found = []
    for file in files:
        for name, job in YAML(typ="safe").load(FOLDER / file)["jobs"].items():
            rows = job.get("strategy", {}).get("matrix", {}).get("include", [{}])
            if "container" in job:
                found += [_job(f"{Path(file).stem}-{name}", job, row) for row in rows]
    return found


def _job(name: str, job: dict[str, Any], row: dict[str, str]) -> Job:
    values = EXPRESSIONS | {f"matrix.{key}": value for key, value in row.items()}

    def expanded(text: str) -> str:
        return re.sub(r"\$\{\{ (.*?) }}", lambda found: values.get(found[1], ""), text)

    actions = [step.get("uses", "").partition("@")[0] for step in job["steps"]]
    return Job(
        row.get("name", name),
        {key: expanded(value) for key, value in job.get("env", {}).items()},
        [expanded(step["run"]) for step in job["steps"] if "run" in step],
        [PROVIDED[action] for action in actions if action in PROVIDED],
    )
