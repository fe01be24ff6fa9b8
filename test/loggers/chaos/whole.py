"""python3 whole.py CLASS OFFER... runs a class of this file in simulated time. Each has one bug, unless it says that it is correct."""

import collections
import random
import sys
import types

from raft_chaos import chaos_test
from whole_raft import Server


class IgnoresAdd(Server):
    def add(self, member):
        pass


class IgnoresTransfer(Server):
    def transfer(self, member):
        pass


class IgnoresCompact(Server):
    def compact(self, _):
        pass


class HasNoSessions(Server):
    def execute(self, command):
        self.state.append(command)


class RejectsRetries(Server):
    def propose(self, command):
        self.host.refused(command) if command in self.state else super().propose(command)


class RejectsOldRetries(Server):
    """It knows only the results of the commands that it has got since its start."""

    got = ()

    def propose(self, command):
        if command in self.state and command not in self.got:
            return self.host.refused(command)
        self.got = (*self.got, command)
        super().propose(command)


class ForgetsSessions(Server):
    """Only the leader looks for repeats, and a restart loses the sessions that its snapshot had."""

    execute = HasNoSessions.execute

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.forgotten = set(self.state)

    def propose(self, command):
        if command in self.state and command not in self.forgotten:
            self.host.answered(command)
        elif self.role != "leader" or all(it["command"] != command for it in self.log):
            super().propose(command)
        else:
            self.host.refused(command)


class KeepsSessions(ForgetsSessions):
    """The correct twin."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.forgotten = set()


class AnswersLate(Server):
    """Correct: each answer to a command takes three election timeouts."""

    def __init__(self, me, voters, disk, host, now):
        self.late, self.answer = [], host.answered
        answered = lambda id, *state: self.answer(id, *state) if state else self.late.append((self.now + 3, id))
        super().__init__(me, voters, disk, types.SimpleNamespace(**{**vars(host), "answered": answered}), now)

    def tick(self, now):
        super().tick(now)
        while self.late and self.late[0][0] <= now:
            self.answer(self.late.pop(0)[1])


class ReadsAloneAtOnce(Server):
    """A sole voter needs no confirmation, but its state is old after a restart."""

    def read(self, id):
        self.inspect(id) if self.voters() == [self.me] else super().read(id)


class AppendsAgain(Server):
    """A leader that is elected again appends its open commands once more. Nothing forwards them."""

    execute = HasNoSessions.execute

    def lead(self):
        super().lead()
        for _, command in list(self.waiting.values()):
            self.append({"term": self.term, "command": command})


class DropsEarlyReads(Server):
    def read(self, id):
        if self.role == "leader" and self.commit_index >= self.first_own:
            super().read(id)


def play(run):
    def call(me, method, *arguments):
        try:
            if me in servers:
                getattr(servers[me], method)(*arguments)
        except Exception as error:
            run.report(error, me)
            del servers[me]

    def send(message):
        if run.trace.sent(message["from"], message):
            flying.extend(run.arrivals(message["from"], message["to"], message))

    random.seed(run.seed)
    servers, disks, flying, now = {}, collections.defaultdict(dict), collections.deque(), 0
    calls = {name: getattr(run, name) for name in ("answered", "refused", "before_write")}
    host = types.SimpleNamespace(send=send, applied=run.trace.applied, **calls)
    for kind, me, command, member in run.steps():
        if kind == "start":
            servers[me] = globals()[sys.argv[1]](me, run.voters, disks[me], host, now)
        elif kind in ("stop", "unplug"):
            servers.pop(me, None)
        elif kind != "wait":
            call(me, "step", kind, command, member)
        else:
            now += 0.1
            for server in list(servers):
                call(server, "tick", now)
        while flying:
            message = flying.popleft()
            if message["to"] in servers and run.trace.received(message["to"], message):
                call(message["to"], "handle", message)


chaos_test(play, ordered=False, virtual="own", offers=sys.argv[2:])
