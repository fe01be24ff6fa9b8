"""Makes the calls that script.txt lists. scenarios.costly.test.ts describes them."""

from dataclasses import dataclass

from raft_trace import RaftTrace, WireTrace, came_from, sent_to


@dataclass
class Put:
    key: str


@dataclass
class Entry:
    term: int
    operation: object


def log_writes(file):
    own = WireTrace(file, ["a", "b"], stores=["term", "vote", "entries", "snapshots"])
    voters = {"configuration": {"voterSets": [["a", "b"]]}}
    own.stored("a", [{"term": 2}, {"vote": "a"}, {"voteTerm": 2}])
    own.stored("a", [{"first": 1, "terms": [1, 1]}, {"deleteFrom": 2}])
    own.stored("a", [{"first": 2, "terms": [2], **voters}])
    own.stored("a", [{"snapshot": 2, "snapshotTerm": 2, **voters}])
    own.close()


def build_message(kind, term, index, command):
    term, index = int(term), int(index)
    if kind == "ask":
        return dict(type="RequestVoteRequest", term=term, lastLogIndex=0, lastLogTerm=0)
    if kind == "vote":
        return dict(type="RequestVoteResponse", term=term, voteGranted=True)
    if kind == "ack":
        return dict(type="AppendEntriesResponse", term=term, success=True, matchIndex=index)
    previous = dict(prevLogIndex=index, prevLogTerm=term if index else 0, leaderCommit=0)
    return dict(type="AppendEntriesRequest", term=term, entries=[dict(term=term, command=command)], **previous)


trace = None
with open("script.txt", encoding="utf-8") as script:
    for line in script:
        call, a, b, c, d, e, f = line.rstrip("\n").split("\t")
        if call in ("wire", "handlers"):
            trace and trace.close()
            more = {"firstIndex": int(d)} if d else {}
            trace = (WireTrace if call == "wire" else RaftTrace)(a, b.split(","), c or None, **more)
        elif call == "sent":
            trace.sent(a, sent_to(b, build_message(c, d, e, f)))
        elif call == "received":
            trace.received(a, came_from(b, build_message(c, d, e, f)))
        elif call == "applied":
            trace.applied(a, int(b), c)
        elif call == "writes":
            log_writes(a)
        elif call == "restarted":
            trace.restarted(a)
        elif call == "endSetUp":
            trace.end_set_up(a.split(",") if a else None)
        elif call == "beginForced":
            trace.begin_forced()
        elif call == "endForced":
            trace.end_forced(a.split(","))
        elif call == "call":
            trace.call(a, dict(current_term=int(b), role=c, voted_for=d, log=[dict(term=1, command=e)] if e else []))
        elif call == "object":
            entry = Entry(1, Put("k"))
            for fields in dict(entries=[entry]), dict(records=[entry]), dict(entry=entry):
                trace.sent("a", sent_to("b", dict(type="AppendEntries", term=1, **fields)))
            trace.applied("a", 1, entry.operation)
trace.close()
