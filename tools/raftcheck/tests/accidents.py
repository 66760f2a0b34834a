"""A store on one node, without glue, that has the accident that its first argument names.

If the variable PIDS names a file, each process appends its ID to it.
"""

import json
import os
import random
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

ACCIDENT = sys.argv[1]
MARKUP = "</script><img src=x onerror=alert(1)><!-- \x1b[2J\x07\u202e @TRACE@"
values: dict[int, int] = {}
name = ""


def note(variable: str) -> None:
    if path := os.environ.get(variable):
        with Path(path).open("a") as file:
            print(os.getpid(), file=file)


def send(dest: str, **body: Any) -> None:
    line = json.dumps({"src": name, "dest": dest, "body": body})
    if body["type"] == "done" and ACCIDENT == "no-done":
        line = ""
    elif ACCIDENT == "windows":
        line += "\r\n"
    elif ACCIDENT != "no-newline":
        line += "\n"
    print(line, end="", flush=ACCIDENT != "no-flush")


def misbehave() -> None:
    match ACCIDENT:
        case "debug-output":
            print("got a request", MARKUP, flush=True)
        case "invalid-json":
            print({"src": name, "dest": "tester", "body": {"type": "sync"}}, flush=True)
        case "exception":
            print("last words", MARKUP, file=sys.stderr)
            raise KeyError("voted_for")
        case "segfault":
            os.kill(os.getpid(), signal.SIGSEGV)
        case "exit":
            sys.exit(0)
        case "exit-with-child":
            subprocess.Popen(["sleep", "600"])
            sys.exit(3)
        case "hang":
            note("HANGING")
            time.sleep(600)
        case "hoard":
            _kept = b"x" * 2_100_000_000
            time.sleep(600)
        case "close-output":
            os.close(1)
            time.sleep(600)
        case "wrong-and-chatty":
            sys.stderr.buffer.write(MARKUP.encode() + b"\xff" + b"." * 200_000 + b"the end\n")
            sys.stderr.flush()
            values.clear()
    while ACCIDENT == "endless-lines":
        send("tester", type="sync")
    while ACCIDENT in ("endless-line", "endless-errors"):
        print("x" * 50_000, end="", file=sys.stdout if ACCIDENT == "endless-line" else sys.stderr)


def execute(request: dict[str, Any]) -> dict[str, Any]:
    kind, key = request["type"], request["key"]
    if kind != "write" and key not in values:
        return {"type": "error", "code": 20}
    if kind == "read":
        return {"type": "read_ok", "value": values[key]}
    if kind == "cas" and values[key] != request["from"]:
        return {"type": "error", "code": 22}
    values[key] = request["to" if kind == "cas" else "value"]
    return {"type": kind + "_ok"}


note("PIDS")
if ACCIDENT == "windows":
    print("\ufeff", end="")
for text in sys.stdin:
    envelope = json.loads(text)
    received = envelope["body"]
    if received["type"] == "init":
        name = received["node_id"]
        if ACCIDENT != "incomplete-reset":
            values.clear()
        features = [] if ACCIDENT == "no-reset" else ["reset"]
        send("tester", type="init_ok", in_reply_to=received["msg_id"], features=features)
    else:
        misbehave()
        noise = {"nonce": random.random()} if ACCIDENT == "unseeded" else {}
        if ACCIDENT == "hashes":
            noise = {"nonce": hash(name)}
        send(envelope["src"], in_reply_to=received["msg_id"], **execute(received), **noise)
    send("tester", type="done")
if ACCIDENT == "ignores-end":
    time.sleep(600)
note("FINISHED")
