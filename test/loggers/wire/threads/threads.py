"""Writes the run that wire.costly.test.ts describes."""
import dataclasses
import threading
import time

from raft_trace import WireTrace, came_from, sent_to

Put = dataclasses.make_dataclass("Put", ["key", "tags"])
Entry = dataclasses.make_dataclass("Entry", ["term", "command"])
RequestVoteArgs = dataclasses.make_dataclass("RequestVoteArgs", ["term", "last_log_index", "last_log_term"])
RequestVoteReply = dataclasses.make_dataclass("RequestVoteReply", ["term", "vote_granted"])
AppendEntriesArgs = dataclasses.make_dataclass(
    "AppendEntriesArgs", ["term", "prev_log_index", "prev_log_term", "entries", "leader_commit"]
)
AppendEntriesReply = dataclasses.make_dataclass("AppendEntriesReply", ["term", "success"])
SERVERS = ["n1", "n2", "n3"]


def write(path, applied):
    trace = WireTrace(path, SERVERS, "run 1")

    def call(id, request, reply):
        trace.sent("n1", sent_to("n2", request, id))
        trace.received("n2", came_from("n1", request, id))
        trace.sent("n2", sent_to("n1", reply, id))
        trace.received("n1", came_from("n2", reply, id))

    def append(id, commit):
        call(id, AppendEntriesArgs(1, 0, 0, [Entry(1, Put("x", {"a"}))], commit), AppendEntriesReply(1, True))

    def campaign(life):
        for id in range(1000, 10**9):
            if not trace.sent(life, sent_to("n1", RequestVoteArgs(1, 0, 0), id)):
                return
            has_begun.set()
            # On a busy machine, a loop without a pause writes a very long trace.
            time.sleep(0.0001)

    call(1, RequestVoteArgs(1, 0, 0), RequestVoteReply(1, True))
    has_begun = threading.Event()
    threads = [threading.Thread(target=lambda at=at: [append(at + i, 0) for i in range(50)]) for at in range(100, 500, 100)]
    threads.append(threading.Thread(target=campaign, args=[trace.life("n3")]))
    for thread in threads:
        thread.start()
    has_begun.wait()
    trace.restarted("n3")
    for thread in threads:
        thread.join()
    append(2, 1)
    trace.close()
    trace = WireTrace(path, SERVERS, "run 1")
    trace.applied("n2", 1, Put(applied, {"a"}))
    trace.digest("n2", 1, "5f")
    trace.close()


write("right.ndjson", "x")
write("wrong.ndjson", "y")

forced = WireTrace("forced.ndjson", SERVERS, "run 1")
forced.sent("n1", sent_to("n2", RequestVoteArgs(1, 0, 0), 1))
forced.begin_forced()
forced.applied("n1", 9, "restored")
forced.end_forced(["n1", "n2"])
forced.sent("n1", sent_to("n2", AppendEntriesArgs(1, 0, 0, [], 0), 2))
WireTrace("unended.ndjson", SERVERS).begin_forced()
