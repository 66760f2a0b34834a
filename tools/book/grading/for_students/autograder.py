"""Grades this sheet in Classroom 50, which runs it in the checkout of a student's push.

A teacher puts this script into CLASSROOM/autograders/ASSIGNMENT of their repository `classroom50`.
The script contains the grading rules, so that no student can change them.
"""

import json
import os
import shutil
import subprocess
import tempfile
from datetime import UTC, datetime
from pathlib import Path

COURSE = "@COURSE@"

place = Path(os.environ.get("RUNNER_TEMP") or tempfile.mkdtemp())
book, submission, marks = place / "book", place / "handed-in", place / "marks"
if not book.exists():
    # These variables would direct the commands below to the student's repository.
    local = subprocess.check_output(["git", "rev-parse", "--local-env-vars"], text=True)
    for name in local.split():
        if not name.startswith("GIT_CONFIG"):
            os.environ.pop(name, None)
    subprocess.run(["git", "clone", "-q", "https://github.com/@BOOK@", book], check=True)
    subprocess.run(["git", "-C", book, "checkout", "-q", "@COMMIT@"], check=True)
shutil.copytree(Path.cwd(), submission / "sheet", symlinks=True)
(place / "course.toml").write_text(COURSE, encoding="utf-8")
sudo = ["sudo", "--preserve-env=http_proxy,https_proxy,no_proxy"]
command = sudo if os.geteuid() else []  # the sandbox needs root
subprocess.run([*command, "sh", book / "tools/toolchain.sh"], check=True)
command += [str(book / "book"), "grade", "--submissions", str(submission), "--out", str(marks)]
subprocess.run([*command, "--course", str(place / "course.toml")], check=True)

tests = [
    {
        "test-name": test["name"],
        "passed": test["status"] == "passed",
        "score": round(test["score"]),  # Classroom 50 accepts only whole points
        "max-score": round(test["max_score"]),
        "output": test["output"],
    }
    for test in json.loads(next(marks.rglob("sheet.json")).read_text(encoding="utf-8"))["tests"]
]
result = {
    "schema": "classroom50/result/v1",
    "classroom": os.environ["CLASSROOM"],
    "assignment": os.environ["ASSIGNMENT"],
    "submission": os.environ["SUBMISSION_TAG"],
    "commit": os.environ["COMMIT_URL"],
    "release": os.environ["RELEASE_URL"],
    "review": os.environ.get("REVIEW_URL") or os.environ["COMMIT_URL"],
    "datetime": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
    "score": sum(test["score"] for test in tests),
    "max-score": sum(test["max-score"] for test in tests),
    "tests": tests,
}
Path("result.json").write_text(json.dumps(result, indent=1) + "\n", encoding="utf-8")
