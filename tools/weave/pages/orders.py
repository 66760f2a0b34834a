"""Stores the thread interleavings that expose injected bugs, as traces that pages draw.

The check `outputs` compares the traces with real runs, and rewrites them.
"""

import json

FOLDER = "diagrams/orders"


def readable(trace: str) -> str:
    """Formats a JSON trace with one event per line, so that its diffs are readable."""
    fields = json.loads(trace)
    events = ",\n".join(json.dumps(event) for event in fields.pop("events"))
    return f'{json.dumps(fields)[:-1]}, "events": [\n{events}\n]}}\n'
