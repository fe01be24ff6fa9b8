"""A small Raft with two files for each server. It knows nothing of Lockstep.

It has the paper's Figure 2, and a read goes through the log. Its state is the list of its commands.
Raft has the handlers. AsyncServer runs them in a task of asyncio, and Server in a thread.
"""

import asyncio
import json
import os
import queue
import random
import threading
import time

ELECTION_TIMEOUT = 0.02
MAX_ENTRIES = 3


class Raft:
    def __init__(self, me, servers, folder, send, apply, before_write, stored):
        """Reads the folder, and starts the server. Give it messages through `inbox`."""
        self.me, self.peers, self.majority = me, [it for it in servers if it != me], len(servers) // 2 + 1
        self.transport, self.apply, self.before_write, self.stored = send, apply, before_write, stored
        os.makedirs(folder, exist_ok=True)
        self.vote_file, self.log_file = os.path.join(folder, "vote.json"), os.path.join(folder, "log.json")
        self.term, self.voted_for = read(self.vote_file, [0, None])
        self.log = read(self.log_file, [])
        self.role, self.commit_index, self.state, self.waiting = "follower", 0, [], {}
        self.reset_timer()
        self.start()

    def propose(self, command, done=None):
        """Calls done(state) if the command commits while this server waits for it. None is a read."""
        self.inbox.put_nowait({"type": "Propose", "term": 0, "command": command, "done": done})

    def on_timeout(self):
        self.replicate() if self.role == "leader" else self.campaign()

    def on_message(self, message):
        if message["term"] > self.term:
            self.role = "follower"
            self.save_vote(message["term"], None)
        getattr(self, "on" + message["type"])(message)

    def campaign(self):
        self.save_vote(self.term + 1, self.me)
        self.role, self.votes = "candidate", {self.me}
        self.reset_timer()
        for peer in self.peers:
            self.send(peer, "RequestVoteRequest", lastLogIndex=len(self.log), lastLogTerm=self.term_at(len(self.log)))

    def onRequestVoteRequest(self, request):
        is_free = self.voted_for in (None, request["from"])
        is_up_to_date = (request["lastLogTerm"], request["lastLogIndex"]) >= (self.term_at(len(self.log)), len(self.log))
        is_granted = request["term"] == self.term and is_free and is_up_to_date
        if is_granted:
            self.save_vote(self.term, request["from"])
            self.reset_timer()
        self.send(request["from"], "RequestVoteResponse", voteGranted=is_granted)

    def onRequestVoteResponse(self, reply):
        if self.role == "candidate" and reply["term"] == self.term and reply["voteGranted"]:
            self.votes.add(reply["from"])
            if len(self.votes) >= self.majority:
                self.role = "leader"
                self.next_index = dict.fromkeys(self.peers, len(self.log) + 1)
                self.match_index = dict.fromkeys(self.peers, 0)
                self.replicate()

    def onPropose(self, proposal):
        if self.role == "leader":
            self.save_log([*self.log, {"term": self.term, "command": proposal["command"]}])
            self.waiting[len(self.log), self.term] = proposal.get("done")
            self.replicate()

    def replicate(self):
        self.deadline = time.monotonic() + ELECTION_TIMEOUT / 3
        for peer in self.peers:
            before = self.next_index[peer] - 1
            fields = {"prevLogIndex": before, "prevLogTerm": self.term_at(before), "leaderCommit": self.commit_index}
            self.send(peer, "AppendEntriesRequest", entries=self.log[before : before + MAX_ENTRIES], **fields)

    def onAppendEntriesRequest(self, request):
        leader, before, entries = request["from"], request["prevLogIndex"], request["entries"]
        if request["term"] < self.term:
            return self.send(leader, "AppendEntriesResponse", success=False)
        self.role = "follower"
        self.reset_timer()
        if before > len(self.log) or self.term_at(before) != request["prevLogTerm"]:
            return self.send(leader, "AppendEntriesResponse", success=False, conflictIndex=self.commit_index + 1)
        conflicts = [at for at, (old, new) in enumerate(zip(self.log[before:], entries)) if old["term"] != new["term"]]
        if conflicts:
            self.save_log(self.log[: before + conflicts[0]])
        if before + len(entries) > len(self.log):
            self.save_log(self.log[:before] + entries)
        self.commit(min(request["leaderCommit"], before + len(entries)))
        self.send(leader, "AppendEntriesResponse", success=True, matchIndex=before + len(entries))

    def onAppendEntriesResponse(self, reply):
        peer = reply["from"]
        if self.role != "leader" or reply["term"] != self.term:
            return
        if reply["success"]:
            self.match_index[peer] = max(self.match_index[peer], reply["matchIndex"])
            self.next_index[peer] = self.match_index[peer] + 1
            index = sorted([len(self.log), *self.match_index.values()])[-self.majority]
            if self.term_at(index) == self.term:
                self.commit(index)
        elif "conflictIndex" in reply:
            self.next_index[peer] = max(self.match_index[peer] + 1, min(self.next_index[peer], reply["conflictIndex"]))

    def commit(self, index):
        while self.commit_index < index:
            self.commit_index += 1
            entry = self.log[self.commit_index - 1]
            self.apply(self.me, self.commit_index, entry["command"])
            self.state = self.state + [entry["command"]] if entry["command"] else self.state
            # Another leader may have replaced the client's entry.
            if done := self.waiting.pop((self.commit_index, entry["term"]), None):
                done(self.state)

    def term_at(self, index):
        return self.log[index - 1]["term"] if index > 0 else 0

    def reset_timer(self):
        self.deadline = time.monotonic() + ELECTION_TIMEOUT * random.uniform(0.7, 1.3)

    def send(self, peer, type, **fields):
        self.transport({"type": type, "from": self.me, "to": peer, "term": self.term, **fields})

    def save_vote(self, term, voted_for):
        self.write(self.vote_file, [term, voted_for])
        self.stored(self.me, {"term": term, "vote": voted_for or ""})
        self.term, self.voted_for = term, voted_for

    def save_log(self, log):
        """The new log is the old one with fewer entries, or with more."""
        self.write(self.log_file, log)
        terms = [entry["term"] for entry in log[len(self.log) :]]
        self.stored(self.me, {"first": len(self.log) + 1, "terms": terms} if terms else {"deleteFrom": len(log) + 1})
        self.log = log

    def write(self, path, value):
        """The last line of a file counts. A real server would also flush it, and drop old lines."""
        self.before_write(self.me)
        with open(path, "ab") as file:
            file.write(json.dumps(value).encode() + b"\n")


class AsyncServer(Raft):
    def start(self):
        self.inbox = asyncio.Queue()
        self.task = asyncio.create_task(self.serve())

    async def stop(self):
        self.inbox.put_nowait(None)
        await asyncio.wait([self.task])

    async def serve(self):
        while True:
            try:
                async with asyncio.timeout_at(self.deadline):
                    message = await self.inbox.get()
            except TimeoutError:
                self.on_timeout()
                continue
            if message is None:
                return
            self.on_message(message)


class Server(Raft):
    def start(self):
        self.inbox = queue.SimpleQueue()
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def stop(self):
        self.inbox.put(None)
        self.thread.join()

    def serve(self):
        while True:
            try:
                message = self.inbox.get(timeout=max(0, self.deadline - time.monotonic()))
            except queue.Empty:
                self.on_timeout()
                continue
            if message is None:
                return
            self.on_message(message)


def read(path, default):
    if not os.path.exists(path):
        return default
    with open(path) as file:
        lines = file.readlines()
    return json.loads(lines[-1]) if lines else default
