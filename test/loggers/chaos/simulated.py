"""python3 simulated.py [BUG [OPTIONS]] runs service_raft.py in simulated time, so each seed repeats exactly."""

import collections
import json
import random
import sys
import types

from raft_chaos import WriteFailed, chaos_test
from service_raft import Server

BUG, OPTIONS = (*sys.argv[1:], "none", "{}")[0], json.loads((*sys.argv[2:], "{}")[0])


def play(run):
    def send(message):
        if BUG == "ownNames":
            message = {OWN_NAMES.get(name, name): value for name, value in message.items()}
        if run.trace.sent(message["from"], message):
            ends = message["from"], message["to"]
            arrivals = run.arrivals(*(reversed(ends) if BUG == "swapsEnds" else ends), message)
            flying.extend([message] if BUG == "ignoresArrivals" else arrivals)

    def deliver(message):
        if message["to"] in servers and run.trace.received(message["to"], message):
            call(message["to"], "handle", {USUAL_NAMES.get(name, name): value for name, value in message.items()})

    def call(me, method, *arguments):
        try:
            if me in servers:
                getattr(servers[me], method)(*arguments)
        except WriteFailed as error:
            run.report(error)
            del servers[me]

    random.seed(run.seed)
    servers, disks, flying, now = {}, collections.defaultdict(dict), collections.deque(), 0
    calls = {name: getattr(run, name) for name in ("answered", "refused", "before_write")}
    host = types.SimpleNamespace(send=send, applied=(lambda *_: None) if BUG == "logsNoApplied" else run.trace.applied, **calls)
    for kind, me, command, member in run.steps():
        if kind == "start":
            servers[me] = Server(me, run.servers, disks[me], host, now, BUG)
        elif kind == "stop" and BUG == "neverStops":
            pass
        elif kind in ("stop", "unplug"):
            if kind == "unplug" and BUG == "logIsNotFlushed":
                disks[me].pop("log", None)
            servers.pop(me, None)
        elif kind == "transfer":
            call(member, "campaign")
        elif kind != "wait":
            call(me, kind, command)
        else:
            # With "busyMachine", each wait outlasts an election timeout, and so does each message.
            now += 1.5 if BUG == "busyMachine" else 0.1
            for server in list(servers):
                call(server, "tick", now)
        for _ in range(len(flying) if BUG == "busyMachine" else 10_000):
            if flying:
                deliver(flying.popleft())


OWN_NAMES = {"term": "era", "entries": "load", "leaderCommit": "settled"}
USUAL_NAMES = {own: usual for usual, own in OWN_NAMES.items()}
offers = ["compact", "read", "inspect", "transfer", "unplug"]
chaos_test(play, **{"ordered": False, "offers": offers, **OPTIONS})
