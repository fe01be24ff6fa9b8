"""Builds commands of the usual shapes of Python. No two of them may be logged alike."""
import collections, dataclasses, datetime, decimal, enum, itertools, json, os, pathlib, uuid
from raft_trace import RaftTrace
from traces import overwrite, replicate


def record(name, *fields, module="kv"):
    kind = dataclasses.make_dataclass(name, fields, frozen=True)
    kind.__module__ = module
    return kind

Put, Delete, OtherPut = record("Put", "key"), record("Delete", "key"), record("Put", "key", module="locks")
Grant, Revoke = record("Grant", "term"), record("Revoke", "term")
Join, Leave = record("Join", "voters"), record("Leave", "voters")
Private, Lease = record("Put", "_key"), record("Lease", "term", "_key")
Pair = collections.namedtuple("Pair", "key")
Color, Light = enum.Enum("Color", "k"), enum.Enum("Light", "k")
Code = enum.IntEnum("Code", "k")
class Get(str): pass
class Drop(str): pass
class Batch(list): pass
class Slots:
    __slots__ = ("key",)
    def __init__(self, key):
        self.key = key

def tagged(tag):
    batch = Batch()
    batch.tag = tag
    return batch

DAY = datetime.date(2020, 1, 1)
LEAVES = """None; True; False; 0; 1; 1.0; 0.0; -0.0; 2**70; 2**70 + 1; "1"; "True"; "None"; "k"; "6b"; b"k"; ""; b"";
    float("inf"); "inf"; decimal.Decimal(1); DAY; str(DAY); uuid.UUID(int=1); str(uuid.UUID(int=1));
    pathlib.Path("k"); Color.k; Light.k; Code.k; Get("k"); Drop("k"); []; (); set(); {}"""
SHAPES = """[X]; (X,); frozenset([X]); Batch([X]); tagged(X); [X, None]; {"key": X}; {X: 7}; {"class": "Put", "key": X};
    {"term": X}; Put(X); Delete(X); OtherPut(X); Private(X); Grant(X); Revoke(X); Join(X); Leave(X); Lease(1, X);
    Pair(X); Slots(X)"""
leaves, shapes = ([each.strip() for each in text.split(";")] for text in (LEAVES, SHAPES))

def inside(parts):
    return [shape.replace("X", part) for shape in shapes for part in parts]

def build(sources):
    for source in sources:
        try:
            yield source, eval(source)
        except TypeError:
            pass  # It cannot be in a set, or be a key.

def logged(commands):
    trace = RaftTrace("all.txt", ["a"])
    trace.call("a", dict(log=[dict(term=1, command=command) for command in commands]))
    trace.close()
    entries = json.loads(pathlib.Path("all.txt").read_text().splitlines()[-1])["state"]["log"][1]
    os.remove("all.txt")
    return entries

commands = dict(build(leaves + inside(leaves) + inside(inside(["1", '"k"', "Color.k", "()"]))))
assert len(commands) > 2000
first = {}
for source, entry in zip(commands, logged(commands.values())):
    other = first.setdefault(json.dumps(entry, sort_keys=True), source)
    assert other == source, f"{other} and {source} are logged alike: {entry}"

# The check must see the difference too. That is hardest where only the types differ.
simple = dict(build(leaves + inside(['"k"'])))
entries = dict(zip(simple, logged(simple.values())))
for number, (a, b) in enumerate(itertools.combinations(simple, 2)):
    if entries[a]["command"] == entries[b]["command"]:
        overwrite(f"caught-overwritten-{number}", simple[a], simple[b])
        replicate(f"fails-exact-{number}", simple[a], simple[b], types="exact")
