"""Correct programs that must pass, and changes of a log that must not."""
import collections.abc, dataclasses, enum, json, pathlib, threading, types, uuid
from raft_trace import RaftTrace
from traces import leader, overwrite, replicate

@dataclasses.dataclass
class Entry:
    term: int
    command: object

@dataclasses.dataclass
class Grant:
    term: int

class Revoke(Grant): pass
Op = enum.Enum("Op", "PUT")

# What a wire format makes of a command, in the message alone or in the follower's log too.
typed = [b"k", {1}, ("set", "k"), {1: 2}, uuid.UUID(int=1), Op.PUT, Grant(1), 1.0]
wire = ["6b", [1], ["set", "k"], {"1": 2}, str(uuid.UUID(int=1)), "PUT", {"term": 1}, 1]
replicate("passes-wire-in-message", typed, typed, wire)
replicate("passes-wire-in-log", typed, wire, wire)
replicate("passes-wire-in-message-exact", typed, typed, wire, types="exact")
replicate("passes-partly-restored", typed, typed[:3] + wire[3:], wire)
replicate("passes-like-types", [b"k", {1}], [bytearray(b"k"), frozenset([1])])
replicate("fails-other-class", Grant(1), Revoke(1), {"term": 1})
replicate("passes-other-class-ignored", Grant(1), Revoke(1), types="ignore")

class Private:
    def __init__(self, command):
        self.term, self.client, self._command = 1, "k", command

class Waiting:
    def __init__(self, command):
        self.term, self.command, self._done = 1, command, threading.Event()

class Named:
    not_logged = ("_done",)
    def __init__(self):
        self.key, self._done = "k", threading.Event()

@dataclasses.dataclass
class PutEntry:
    term: int = 1
    key: str = "k"

class DeleteEntry(PutEntry): pass

overwrite("fails-private-command", "x", "y", Private)
overwrite("fails-true-for-1", {"set": 1}, {"set": True})
overwrite("fails-class-of-entry", PutEntry, DeleteEntry, lambda kind: kind())
overwrite("passes-local-field", "x", "x", Waiting)
overwrite("passes-not-logged", Named(), Named())
overwrite("rejected-lock", "x", {"lock": threading.Lock()})
assert "log.1.command.lock: " in pathlib.Path("rejected-lock.ndjson").read_text()

class Indexed(dict):
    """As a sorted or a frozen dict of a library."""
    def __init__(self, cached):
        super().__init__(key=1)
        self._add, self._hash = [].append, cached

class Described(Waiting):
    def __init__(self, command):
        self.term, self.command, self._metadata = 1, command, threading.Event()

class WithoutComma:
    not_logged = ("_key_cache")
    def __init__(self, key):
        self.key, self._key_cache = key, threading.Event()

class Batch(collections.abc.Sequence):
    def __init__(self, client):
        self.client, self._items, self._lock = client, ["x"], threading.Lock()
    def __len__(self): return len(self._items)
    def __getitem__(self, at): return self._items[at]

overwrite("passes-methods-and-hash", Indexed(None), Indexed(7))
overwrite("passes-private-metadata", "x", "x", Described)
overwrite("fails-not-logged-as-text", WithoutComma(1), WithoutComma(2))
overwrite("passes-own-sequence", Batch(1), Batch(1))
overwrite("fails-attribute-of-own-sequence", Batch(1), Batch(2))
overwrite("rejected-keys-of-entry", "x", "y", lambda command: {"term": 1, pathlib.PurePath("command"): command, "command": "z"})

def compact(server, trace):
    server.log, server.snapshot_index, server.snapshot_term = server.log[100:], 100, 1

def compact_in_place(server, trace):
    del server.log[:100]
    server.snapshot_index, server.snapshot_term = 100, 1

def compact_announced(server, trace):
    trace.before_compaction("a")
    compact_in_place(server, trace)

def clear_and_compact(server, trace):
    for entry in server.log[:100]:
        entry.command = None
    compact(server, trace)

def mark_and_compact(server, trace):
    server.log[99] = Entry(1, "snapshot")
    compact(server, trace)

def replace(log): log[4] = Entry(1, "other")
def change(log): log[4].command = "other"
def keep(log): pass
def undo(server, trace): server.log[4] = Entry(1, "x=4")

for verdict, kind, count, harm, then in [
    ("fails", collections.deque, 30, replace, undo),
    ("fails", collections.UserList, 30, replace, undo),
    ("fails", list, 800, replace, compact),
    ("fails", list, 300, change, compact),
    ("fails", list, 300, change, compact_in_place),
    ("fails", list, 800, replace, compact_announced),
    *(("passes", list, 300, keep, then) for then in (compact, compact_in_place, compact_announced, clear_and_compact)),
    ("passes", list, 300, keep, mark_and_compact),
]:
    trace = RaftTrace(f"{verdict}-{kind.__name__}-{harm.__name__}-{then.__name__}.ndjson", ["a"])
    server = leader(kind(Entry(1, f"x={number}") for number in range(count)), snapshot_index=0, snapshot_term=0)
    trace.call("a", server)
    harm(server.log)
    trace.call("a", server)
    then(server, trace)
    trace.call("a", server)
    trace.close()

def lines_of(*states):
    trace = RaftTrace("states.txt", ["a"])
    for state in states:
        trace.call("a", state)
    return [json.loads(line)["state"] for line in pathlib.Path("states.txt").read_text().splitlines()[-len(states):]]

whole = dict(currentTerm=1, votedFor="a", role="Leader", commitIndex=0, lastApplied=0, snapshotIndex=0, snapshotTerm=0,
             votesGranted=["a"], nextIndex={"b": 1}, matchIndex={"b": 0}, lastLogIndex=0, lastLogTerm=0)
assert lines_of(dict(whole, log=[])) == [dict(whole, log=[1, []])]
assert lines_of(types.SimpleNamespace(**whole)) == [whole]
assert lines_of(types.SimpleNamespace(log=[], last_log_index=7)) == [dict(log=[1, []])]

# One call replaces an uncommitted entry and compacts it. That is no late change.
log = [Entry(1, "x"), Entry(1, "y")]
def states():
    yield dict(log=log, commit_index=0)
    log[:] = [Entry(2, "z"), Entry(2, "w")]
    yield dict(log=log[1:], commit_index=1, snapshot_index=1)
trace = RaftTrace("replaced.txt", ["a"])
for state in states():
    trace.call("a", state)
assert len(pathlib.Path("replaced.txt").read_text().splitlines()) == 3
