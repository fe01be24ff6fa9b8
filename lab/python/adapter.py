"""Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file."""

import json
import sys

# Standard output carries the answers, so print() goes to standard error.
answers, sys.stdout = sys.stdout, sys.stderr
sys.dont_write_bytecode = True

import node
import store

# The tests rely on what the skeleton records, so your files must replace no part of it.
SKELETON = [(part, dict(vars(part))) for part in (node, node.Node, store.Store, store.ServiceHost)]
PRIVATE = {name for name in vars(node.Node) if name.startswith(("_Node__", "_end"))}

from raft import Raft

# The service must replace no method of the Raft either.
SKELETON.append((Raft, {name: it for name, it in vars(Raft).items() if callable(it)}))

from service import Service
from store import ServiceHost, parse_request

HANDLERS = {
    "timeout": "on_election_timeout",
    "heartbeat": "on_heartbeat_timeout",
    "snapshot": "on_snapshot_due",
    "RequestVoteRequest": "on_request_vote",
    "RequestVoteResponse": "on_request_vote_response",
    "AppendEntriesRequest": "on_append_entries",
    "AppendEntriesResponse": "on_append_entries_response",
    "InstallSnapshotRequest": "on_install_snapshot",
    "ConfirmLeadershipRequest": "on_confirm_leadership",
    "ConfirmLeadershipResponse": "on_confirm_leadership_response",
}
decode = json.JSONDecoder(object_hook=lambda it: node.Entry(**it) if len(it) == 2 and it.keys() == {"term", "command"} else it).raw_decode


def check_skeleton(raft):
    replaced = [name for name in PRIVATE if name in vars(raft) or getattr(Raft, name) is not getattr(node.Node, name)]
    for part, original in SKELETON:
        if not original.items() <= vars(part).items():
            replaced += [name for name, value in original.items() if vars(part).get(name) is not value]
    if replaced:
        raise RuntimeError(f"your code has replaced {replaced[0]} of the skeleton. Write a method in your own class instead")


def lacks_promise(early, late, index):
    """Whether a restart from the later disk knows more of the term, the vote, or the log up to this index."""
    if early is None or late is None:
        return late is not None
    if (early.current_term, early.voted_for) != (late.current_term, late.voted_for):
        return True
    first, last = max(early.snapshot_index, late.snapshot_index), min(index, late.last_index())
    if last < max(first, 1):
        return early.last_index() < last
    if early.last_index() < last or early.term_at(first) != late.term_at(first):
        return True
    if early.snapshot_index == late.snapshot_index and early.snapshot_data != late.snapshot_data:
        return True
    return any(early.entry_at(at) != late.entry_at(at) for at in range(first + 1, last + 1))


class Server:
    """One incarnation of one server. It remembers what it has reported, and then reports only
    the changes."""

    def __init__(self, name, servers):
        self.raft = Raft(name, servers)
        self.raft.service_host = ServiceHost(self.raft, Service)
        self.servers = servers
        self.snapshot_index, self.log, self.disk = None, [], None
        self.stored = None  # what the disk holds

    def restarted(self, disk):
        """A spare Raft that starts from this disk, or None if it cannot. It takes no part in the run."""
        try:
            raft = Server(self.raft.id, self.servers).raft
            if disk is not None:
                raft.on_restart(node.decode_disk(disk))
            return raft
        except Exception:
            return None

    def note_early_sends(self, answer):
        """A save may hold old data, so only a restart shows what the disk had at a send."""
        before, disks = self.stored, answer.pop("disks")
        self.stored = answer["disk"] or before
        for at, message in enumerate(answer["sent"]):
            disk, is_ack = disks[at] or before, message.get("success")
            is_promise = is_ack or message.get("vote_granted") or message["type"] == "RequestVoteRequest"
            if is_promise and disk != self.stored:
                if lacks_promise(self.restarted(disk), self.restarted(self.stored), message["match_index"] if is_ack else 0):
                    answer.setdefault("sentBeforeSave", []).append(at)

    def call(self, request):
        raft, action = self.raft, request["do"]
        if action == "receive":
            fields = request["message"]
            kind, sender, _ = fields.pop("type"), fields.pop("from"), fields.pop("to")
            getattr(raft, HANDLERS[kind])(sender, getattr(node, kind)(**fields))
        elif action == "start":
            raft.effects["offers"] = {"snapshots": True}
            if request["disk"] is not None:
                raft.on_restart(node.decode_disk(request["disk"]))
            raft._end_start()
            self.stored = request["disk"]
        elif action == "propose":
            client_request = parse_request(request["command"])
            if client_request is None:
                raft.on_client_command(request["command"])
            else:
                raft.service_host.current().on_request(client_request)
        elif action == "read":
            raft.on_client_read(request["id"])
        else:
            getattr(raft, HANDLERS[action])()

    def changed_log(self):
        """The first index that has changed, and the entries from there on."""
        raft, old = self.raft, self.log
        self.log = log = [(entry.term, entry.command) for entry in raft.log]
        is_extended = raft.snapshot_index == self.snapshot_index and log[: len(old)] == old
        self.snapshot_index = raft.snapshot_index
        return [raft.snapshot_index + len(old) + 1, raft.log[len(old) :]] if is_extended else raft.log

    def answer(self, request):
        raft, host = self.raft, self.raft.service_host
        answer = raft.effects = {"sent": [], "applied": [], "watched": [], "disks": [], "timerReset": False, "disk": None}
        self.call(request)
        self.note_early_sends(answer)
        check_skeleton(raft)
        del answer["watched"]
        state = answer["state"] = {
            "role": raft.role,
            "current_term": raft.current_term,
            "voted_for": raft.voted_for,
            "log": self.changed_log(),
            "commit_index": raft.commit_index,
            "last_applied": raft.last_applied,
            "snapshot_index": raft.snapshot_index,
            "snapshot_term": raft.snapshot_term,
        }
        if raft.role == "Candidate":
            state["votes_granted"] = sorted(raft.votes_granted)
        elif raft.role == "Leader":
            state["next_index"], state["match_index"] = raft.next_index, raft.match_index
        if answer["disk"] == self.disk:
            answer["disk"] = None
        self.disk = answer["disk"] or self.disk
        for read in answer.get("answered", ()):
            if "refused" not in read:
                read["index"] = raft.last_applied
        answer["machine"], _, snapshot = raft.machine.partition("\n")
        if snapshot or host.service:
            answer["service"] = {"data": host.current().data, "replies": host.replies}
            host.replies = []
        return answer


def handle(line, servers):
    try:
        request = decode(line.decode())[0]
        if request["do"] == "start":
            servers[request["server"]] = Server(request["server"], request["servers"])
        return node.encode(servers[request["server"]].answer(request))
    except Exception as error:
        import traceback

        traceback.print_exc(limit=-4)
        return node.encode({"error": repr(error)})


def main():
    servers, rest = {}, b""
    # Requests that arrive together are answered in one write, which is faster.
    for chunk in iter(sys.stdin.buffer.read1, b""):
        *lines, rest = (rest + chunk).split(b"\n")
        text = "".join([handle(line, servers) + "\n" for line in lines])
        sys.stderr.flush()
        answers.write(text)
        answers.flush()


main()
