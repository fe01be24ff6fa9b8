"""Ordinary Python values, given to the logger."""
import collections, dataclasses, datetime, uuid
from raft_trace import RaftTrace

@dataclasses.dataclass(slots=True)
class Entry:
    term: int
    command: object

def run(name, log):
    trace = RaftTrace(f"py-{name}.ndjson", ["a"])
    trace.call("a", dict(current_term=1, voted_for="a", role="Leader", log=[], commit_index=0))
    trace.call("a", dict(current_term=1, voted_for="a", role="Leader", log=log, commit_index=0))
    return trace

run("plain", [dict(term=1, command=b"x")])
run("slots", [Entry(1, "x")])
run("deque", collections.deque([dict(term=1, command="x")]))
for name, command in dict(bytearray=bytearray(b"x"), uuid=uuid.UUID(int=1), date=datetime.date(2020, 1, 1), inf=float("inf")).items():
    run(name, [dict(term=1, command=command)])

class Put:
    def __init__(self, key):
        self._key = key

class Delete(Put):
    pass

for name, sent, stored in [("class", Put("k"), Delete("k")), ("private", Put("k"), Put("l"))]:
    run(f"corrupt-{name}", [Entry(1, sent)]).call("a", dict(role="Leader", log=[Entry(1, stored)]))

for hidden in [object(), lambda: 1, ValueError("x"), {1: 1, "1": 2}]:
    try:
        RaftTrace("rejected.txt", ["a"]).call("a", dict(log=[Entry(1, hidden)]))
    except TypeError:
        continue
    raise AssertionError(f"{hidden} was logged")

# The only server answers a command and a read. Then it serves the read from before the command.
for name, seen in [("clients", 1), ("corrupt-stale-read", 0)]:
    trace = run(name, [])
    state = dict(role="Leader", log=[Entry(1, Put("k"))], commit_index=1)
    asked = [dict(id="c1", command=Put("k")), dict(id="c2", command=Put("l"))]
    answered = [dict(id="c1", index=1), dict(id="c2", refused=True)]
    trace.call("a", state, clients=dict(asked=asked, answered=answered))
    trace.call("a", state, clients=dict(asked=[dict(id="r1", read=True)], answered=[dict(id="r1", index=seen)]))

# A long log. An old entry is replaced, changed in place, or cut off.
class Counted:
    reads = 0
    def __init__(self, command):
        self.term, self.command = 1, command
    def __getattribute__(self, name):
        Counted.reads += name == "__dict__"
        return object.__getattribute__(self, name)

for name, change in dict(
    long=lambda log: log.__setitem__(5, Entry(1, 5)),
    corrupt_long_replaced=lambda log: log.__setitem__(5, Entry(1, "x")),
    corrupt_long_field=lambda log: setattr(log[5], "command", "x"),
    corrupt_long_cut=lambda log: log.pop(),
).items():
    log = [Entry(1, number) for number in range(500)]
    trace = run(name, log)
    change(log)
    trace.call("a", dict(role="Leader", log=log))

def reads_for(count):
    Counted.reads, log, trace = 0, [], RaftTrace("grow.txt", ["a"])
    for number in range(count):
        log.append(Counted(number))
        trace.call("a", dict(log=log))
    return Counted.reads

assert 0 < reads_for(600) <= 12 * reads_for(60)
