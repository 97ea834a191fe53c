"""Reads labelled incidents, and grades tools that look for root causes.

    python3 incidents.py DIR        grades the baseline on all incidents in a folder

To grade your own tool, write a function that gets an Incident without its label, and returns nodes, the most
suspicious one first:

    import incidents
    incidents.grade("DIR", lambda incident: ["db-1", "web-2"])

If your file is in another folder than this one, run it with PYTHONPATH=DIR.

It needs only Python's standard library. All times are seconds since the start of the run.
"""

import collections
import gzip
import json
import pathlib
import re
import statistics
import sys

START = 946684800  # 2000-01-01T00:00:00Z, when every run starts
FORMAT = 1  # the newest format of incidents that this file reads

Span = collections.namedtuple("Span", "trace id parent name kind node service peer start end failed")
Sample = collections.namedtuple("Sample", "name labels time value")


class Signals:
    """The traces, metrics and logs of one run."""

    def __init__(self, folder):
        self.folder = pathlib.Path(folder)

    def spans(self):
        """Yields all spans. The kind is "server", "client" or "other". The peer is the node that was called."""
        with gzip.open(self.folder / "traces.otlp.json.gz", "rt") as lines:
            for line in lines:
                for group in json.loads(line)["resourceSpans"]:
                    about = attributes(group["resource"])
                    for scope in group["scopeSpans"]:
                        for s in scope["spans"]:
                            yield Span(
                                s["traceId"], s["spanId"], s.get("parentSpanId", ""), s["name"],
                                {2: "server", 3: "client"}.get(s.get("kind"), "other"),
                                about.get("service.instance.id", ""), about["service.name"], attributes(s).get("server.address", ""),
                                int(s["startTimeUnixNano"]) / 1e9 - START, int(s["endTimeUnixNano"]) / 1e9 - START,
                                s.get("status", {}).get("code") == 2,
                            )

    def metrics(self):
        """Yields all samples of the metrics."""
        sample = re.compile(r"(\w+)\{(.*)\} (\S+) (\S+)")
        for line in (self.folder / "metrics.txt").read_text().splitlines():
            if found := sample.fullmatch(line):
                labels = dict(re.findall(r'(\w+)="((?:[^"\\]|\\.)*)"', found[2]))
                yield Sample(found[1], labels, float(found[4]) - START, float(found[3]))

    def logs(self):
        """Yields all log lines as dictionaries."""
        for line in (self.folder / "logs.jsonl").read_text().splitlines():
            yield json.loads(line)


class Incident(Signals):
    """A run with a fault. A tool may use its signals, and the time of the alert."""

    def __init__(self, folder):
        super().__init__(folder)
        self.alert = self.label()["effect"]["alert"]

    def label(self):
        """Returns the answer: the cause, its time and its effect."""
        label = json.loads((self.folder / "label.json").read_text())
        if label.get("format", 0) > FORMAT:
            sys.exit(f"{self.folder}: the incident has format {label['format']}, and this reader reads up to format {FORMAT}"
                     "\nhint: use the incidents.py of a newer Orrery")
        return label

    def without(self):
        """Returns the signals of the same run without the fault."""
        return Signals(self.folder / "without")


def attributes(thing):
    return {a["key"]: next(iter(a["value"].values()), None) for a in thing.get("attributes", [])}


def read(folder):
    """Returns all incidents in a folder."""
    return [Incident(label.parent) for label in sorted(pathlib.Path(folder).glob("*/label.json"))]


def baseline(incident):
    """Suspects the node to which calls fail or slow down the most, unless that node waits for other bad calls."""
    window = 3  # seconds before the alert in which the fault may have begun
    spans = {s.id: s for s in incident.spans() if s.start < incident.alert}
    calls = collections.defaultdict(lambda: ([], []))  # by node: earlier ones, and those in the window
    for s in spans.values():
        if s.kind == "client":
            calls[s.peer][s.start >= incident.alert - window].append(s)
    usual = {node: statistics.median([s.end - s.start for s in before] or [0]) for node, (before, _) in calls.items()}
    bad = {s.id for s in spans.values() if s.kind == "client" and (s.failed or s.end - s.start > 3 * usual[s.peer])}
    waiting = set()  # spans around bad calls
    for call in bad:
        parent = spans[call].parent
        while parent in spans and parent not in waiting:
            waiting.add(parent)
            parent = spans[parent].parent

    def badness(list):
        return sum(s.id in bad and s.id not in waiting for s in list) / max(len(list), 1)

    score = {node: badness(after) - badness(before) for node, (before, after) in calls.items()}
    return sorted(score, key=lambda node: (-score[node], node))


def grade(folder, tool):
    """Prints how often a tool names a node of the cause first, or among its first three. Returns both shares."""
    kinds = collections.defaultdict(lambda: [0, 0, 0])
    for incident in read(folder):
        cause, found = incident.label()["cause"], tool(incident)
        for row in (kinds[cause["kind"]], kinds["all"]):
            row[0] += 1
            row[1] += bool(set(found[:1]) & set(cause["nodes"]))
            row[2] += bool(set(found[:3]) & set(cause["nodes"]))
    if not kinds:
        sys.exit(f"{folder} has no incidents\nhint: orrery incidents SCENARIO --output {folder}")
    print(f"{'cause':12} incidents  first  in first 3")
    for kind, (count, first, three) in sorted(kinds.items(), key=lambda row: (row[0] == "all", row[0])):
        print(f"{kind:12} {count:9} {first / count:6.0%} {three / count:11.0%}")
    count, first, three = kinds["all"]
    return first / count, three / count


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    grade(sys.argv[1], baseline)
