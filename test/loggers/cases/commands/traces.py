"""Small traces. The name of each begins with the verdict that it must get."""
import os, types as simple
from raft_trace import RaftTrace


def leader(log, **more):
    return simple.SimpleNamespace(current_term=1, voted_for="a", role="Leader", log=log, commit_index=len(log), **more)


def overwrite(name, before, after, entry=lambda command: dict(term=1, command=command)):
    """The only server commits one command, and then has the other in its place."""
    trace = RaftTrace(f"{name}.ndjson", ["a"])
    try:
        for command in (before, after):
            trace.call("a", leader([entry(command)]))
    except TypeError as error:
        assert str(error).startswith("log.1.command"), error
    trace.close()


def replicate(name, own, stored, sent=None, types=""):
    """A leader has one command, and its follower stores the other."""
    os.environ["LOCKSTEP_TYPES"] = types
    trace = RaftTrace(f"{name}.ndjson", ["a", "b"])
    def state(role, *commands):
        return dict(term=1, vote="a", role=role, log=[dict(term=1, command=each) for each in commands], commit_index=0)
    there, back = {"from": "a", "to": "b", "term": 1}, {"from": "b", "to": "a", "term": 1}
    ask = dict(there, type="RequestVote", lastLogIndex=0, lastLogTerm=0)
    yes = dict(back, type="RequestVoteReply", voteGranted=True)
    entries = [dict(term=1, command=own if sent is None else sent)]
    append = dict(there, type="AppendEntries", prevLogIndex=0, prevLogTerm=0, leaderCommit=0, entries=entries)
    trace.call("a", state("Candidate"), sent=[ask])
    trace.call("b", state("Follower"), ask, [yes])
    trace.call("a", state("Leader"), yes)
    trace.call("a", state("Leader", own), sent=[append])
    trace.call("b", state("Follower", stored), append, [dict(back, type="AppendEntriesReply", success=True)])
    trace.close()
    del os.environ["LOCKSTEP_TYPES"]
