"""Times a line of raft_trace.py beside a plain line of JSON. See ../loggers.ts."""

import dataclasses
import json
import time

from raft_trace import WireTrace

TURNS = 10


@dataclasses.dataclass
class Put:
    op: str
    key: str
    value: int


@dataclasses.dataclass
class Entry:
    term: int
    command: Put


@dataclasses.dataclass
class AppendEntriesRequest:
    source: str
    to: str
    term: int
    prev_log_index: int
    prev_log_term: int
    entries: list[Entry]
    leader_commit: int


def seconds_of(write, calls):
    begin = time.process_time()
    for _ in range(calls):
        write()
    return time.process_time() - begin


def compare(form, count, message):
    def write_plain():
        plain.write((json.dumps({"server": "n1", "seq": 1, "sent": message}, default=vars) + "\n").encode())

    calls = 2000 // (count + 8)
    turns = [(seconds_of(lambda: trace.sent("n1", message), calls), seconds_of(write_plain, calls)) for _ in range(TURNS)]
    print(form, count, *(round(sum(each) / TURNS / calls * 1e9) for each in zip(*turns)))


trace = WireTrace("trace.ndjson", ["n1", "n2", "n3"])
with open("plain.ndjson", "ab", buffering=0) as plain:
    for count in (0, 1, 64):
        request = AppendEntriesRequest("n1", "n2", 3, 4, 3, [Entry(3, Put("put", f"k{at}", at)) for at in range(count)], 4)
        compare("map", count, {"type": "AppendEntriesRequest", **dataclasses.asdict(request)})
        compare("class", count, request)
