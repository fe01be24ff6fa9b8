"""A small Raft as somebody writes it who has read the paper, in a simulated network.

    python3 raft.py TRACE SEED [BUG]
"""

import os
import random
import sys
from dataclasses import dataclass, field

sys.path.insert(0, os.path.join(os.path.dirname(__file__), "..", "..", "loggers"))
from raft_trace import RaftTrace

NAMES = ["n1", "n2", "n3"]


@dataclass
class Entry:
    term: int
    command: object


@dataclass
class Node:
    name: str
    term: int = 0
    voted_for: str = None
    log: list = field(default_factory=list)
    state: str = "follower"
    commit_index: int = 0
    last_applied: int = 0
    votes_granted: set = field(default_factory=set)
    next_index: dict = field(default_factory=dict)
    match_index: dict = field(default_factory=dict)

    @property
    def state_digest(self):
        return str(self.last_applied)


class Cluster:
    def __init__(self, path, seed, bug):
        self.random = random.Random(seed)
        self.bug = bug
        self.trace = RaftTrace(path, servers=NAMES, execution=os.environ.get("EXECUTION"))
        # The members are the first entry of the log, as in many Rafts.
        members = {"members": NAMES}
        self.nodes = {name: Node(name, 1, None, [Entry(1, members)], commit_index=1) for name in NAMES}
        for name, node in self.nodes.items():
            self.trace.initial(name, node)
        self.network = []
        self.applied = {}
        self.commands = 0

    # The handlers

    def election_timeout(self, node):
        if node.state == "leader":
            return self.heartbeat(node)
        node.term += 1
        node.voted_for = node.name
        node.state = "candidate"
        node.votes_granted = {node.name}
        last = len(node.log)
        term = node.log[-1].term if node.log else 0
        return [
            self.message("RequestVote", node, peer, lastLogIndex=last, lastLogTerm=term)
            for peer in NAMES
            if peer != node.name
        ]

    def heartbeat(self, node):
        return [self.append_entries(node, peer) for peer in NAMES if peer != node.name]

    def client_request(self, node):
        if node.state != "leader":
            return []
        self.commands += 1
        node.log.append(Entry(node.term, {"set": "x", "to": self.commands}))
        return self.heartbeat(node)

    def receive(self, node, message):
        if message["term"] > node.term:
            node.term = message["term"]
            node.state = "follower"
            node.voted_for = None
        return getattr(self, "on_" + message["type"])(node, message)

    def on_RequestVote(self, node, message):
        term = node.log[-1].term if node.log else 0
        fresh = (message["lastLogTerm"], message["lastLogIndex"]) >= (term, len(node.log))
        free = node.voted_for in (None, message["from"]) or self.bug == "votes-twice"
        granted = message["term"] == node.term and fresh and free
        if granted:
            node.voted_for = message["from"]
        return [self.message("RequestVoteReply", node, message["from"], voteGranted=granted)]

    def on_RequestVoteReply(self, node, message):
        if node.state != "candidate" or message["term"] != node.term:
            return []
        if message["voteGranted"]:
            node.votes_granted.add(message["from"])
        if len(node.votes_granted) * 2 <= len(NAMES):
            return []
        node.state = "leader"
        node.next_index = {peer: len(node.log) + 1 for peer in NAMES if peer != node.name}
        node.match_index = {peer: 0 for peer in NAMES if peer != node.name}
        return self.heartbeat(node)

    def append_entries(self, node, peer):
        before = node.next_index[peer] - 1
        return self.message(
            "AppendEntries",
            node,
            peer,
            prevLogIndex=before,
            prevLogTerm=node.log[before - 1].term if before else 0,
            entries=[vars(entry) for entry in node.log[before:]],
            leaderCommit=node.commit_index,
        )

    def on_AppendEntries(self, node, message):
        before = message["prevLogIndex"]
        if message["term"] < node.term:
            return [self.message("AppendEntriesReply", node, message["from"], success=False)]
        node.state = "follower"
        if before > len(node.log) or before and node.log[before - 1].term != message["prevLogTerm"]:
            return [self.message("AppendEntriesReply", node, message["from"], success=False)]
        for place, entry in enumerate(message["entries"], before):
            if place < len(node.log) and node.log[place].term != entry["term"]:
                del node.log[place:]
            if place >= len(node.log):
                node.log.append(Entry(**entry))
        last = before + len(message["entries"])
        reach = len(node.log) if self.bug == "commits-too-far" else last
        node.commit_index = max(node.commit_index, min(message["leaderCommit"], reach))
        self.apply(node)
        return [self.message("AppendEntriesReply", node, message["from"], success=True, matchIndex=last)]

    def on_AppendEntriesReply(self, node, message):
        peer = message["from"]
        if node.state != "leader" or message["term"] != node.term:
            return []
        if not message["success"]:
            node.next_index[peer] = max(node.match_index[peer] + 1, node.next_index[peer] - 1)
            return [self.append_entries(node, peer)]
        node.match_index[peer] = max(node.match_index[peer], message["matchIndex"])
        node.next_index[peer] = node.match_index[peer] + 1
        for index in range(len(node.log), node.commit_index, -1):
            held = 1 + sum(match >= index for match in node.match_index.values())
            of_term = node.log[index - 1].term == node.term or self.bug == "commits-old-terms"
            if held * 2 > len(NAMES) and of_term:
                node.commit_index = index
                break
        self.apply(node)
        return []

    def apply(self, node):
        node.last_applied = node.commit_index

    # The world

    def message(self, kind, node, to, **fields):
        return {"type": kind, "from": node.name, "to": to, "term": node.term, **fields}

    def step(self):
        name = self.random.choice(NAMES)
        node = self.nodes[name]
        chance = self.random.random()
        received = None
        if chance < 0.03:
            sent = self.election_timeout(node)
        elif chance < 0.04:
            node = Node(name, node.term, node.voted_for, node.log)
            self.nodes[name] = node
            self.applied[name] = 0
            self.trace.restarted(name)
            sent = []
        elif chance < 0.15:
            sent = self.client_request(node)
        elif self.network:
            received = self.network.pop(self.random.randrange(min(4, len(self.network))))
            if self.random.random() < 0.1:
                return
            node = self.nodes[received["to"]]
            sent = self.receive(node, received)
        else:
            return
        applied = node.log[self.applied.get(node.name, 0) : node.last_applied]
        self.applied[node.name] = node.last_applied
        self.trace.call(node.name, node, received=received, sent=sent, applied=applied)
        self.network.extend(sent)


if __name__ == "__main__":
    path, seed, *bug = sys.argv[1:]
    cluster = Cluster(path, int(seed), bug[0] if bug else None)
    for _ in range(2000):
        cluster.step()
