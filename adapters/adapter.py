"""Connects your Raft to Lockstep: one line of JSON in, one line out. docs/reference/adapters.md has the protocol.

Try it as it is:  npx lockstep fuzz --exec "python3 adapter.py" --servers 1
Then replace the inside of Server with calls of your Raft, and leave out --servers.
"""

import json
import sys
import traceback

# Standard output carries the answers, so print() goes to standard error.
answers, sys.stdout = sys.stdout, sys.stderr

# Add the offers of docs/reference/adapters.md one by one: snapshots, members, handover, reads, ticks and more.
# Turn storageFails on once each write and load of your Raft goes through use_storage.
# With pre-votes, turn preVotes on, and stickyLeader if a server that hears its leader rejects them.
# With writesLater, add stalledDisks. With members, add answersChanges. List any witnesses, as in ["s3"].
OFFERS = {"seed": True, "longSeries": True, "storageFails": False, "preVotes": False, "stickyLeader": False, "witnesses": []}


class Stopped(Exception):
    """The server stops, because its storage has failed."""


class Server:
    """A stand-in that works only in a cluster of one. Use no clock, no thread and no random number but from the seed."""

    def __init__(self, name, servers, disk, seed):
        """A first start has no disk. After a crash, keep nothing but the disk."""
        self.name = name
        self.peers = [each for each in servers if each != name]
        self.durable = disk or {"currentTerm": 0, "votedFor": None, "log": []}
        self.role = "Follower"
        self.commit_index = 0
        self.sent = []
        self.storage_fails = False

    def use_storage(self):
        """Comes before each write or load. Give your Raft its own error here, and stop only if it does."""
        if self.storage_fails:
            self.storage_fails = False
            raise Stopped

    def election_timeout(self):
        self.use_storage()
        log = self.durable["log"]
        term = self.durable["currentTerm"] + 1
        self.durable.update(currentTerm=term, votedFor=self.name)
        self.role = "Candidate" if self.peers else "Leader"
        end = {"lastLogIndex": len(log), "lastLogTerm": log[-1]["term"] if log else 0}
        # A message may also have a field "wire" with your own encoding. It comes back unchanged.
        for peer in self.peers:
            self.sent.append({"type": "RequestVoteRequest", "from": self.name, "to": peer, "term": term, **end})

    def heartbeat_timeout(self):
        """Let your leader send its heartbeats."""

    def receive(self, message):
        """Give the message to your Raft."""

    def propose(self, command):
        if self.role == "Leader":
            self.use_storage()
            self.durable["log"].append({"term": self.durable["currentTerm"], "command": command})
            self.commit_index = len(self.durable["log"])

    def answer(self):
        """The state after a call, what the call sent, and what is durable."""
        sent, self.sent = self.sent, []
        state = {**self.durable, "role": self.role, "commitIndex": self.commit_index}
        return {"state": state, "sent": sent, "disk": self.durable}


servers = {}


def handle(call):
    name, kind = call["server"], call["do"]
    if kind == "start":
        servers[name] = Server(name, call["servers"], call["disk"], call.get("seed", 0))
        return {**servers[name].answer(), "offers": OFFERS}
    server = servers[name]
    if kind == "timeout":
        server.election_timeout()
    elif kind == "heartbeat":
        server.heartbeat_timeout()
    elif kind == "receive":
        server.receive(call["message"])
    elif kind == "propose":
        server.propose(call["command"])
    elif kind == "failStorage":
        server.storage_fails = True
    else:
        raise NotImplementedError(f"the adapter does not handle {kind} yet")
    return server.answer()


for line in sys.stdin:
    try:
        answer = json.dumps(handle(json.loads(line)))
    except Stopped:
        answer = json.dumps({"stopped": True})
    except Exception:
        answer = json.dumps({"error": traceback.format_exc(limit=-4)})
    print(answer, file=answers, flush=True)
