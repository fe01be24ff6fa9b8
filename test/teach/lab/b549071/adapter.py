"""Connects your Raft to Lockstep: one line of JSON in, one line out. You need not change this file."""

import json
import sys
import traceback

# Standard output carries the answers, so print() goes to standard error.
answers, sys.stdout = sys.stdout, sys.stderr
sys.dont_write_bytecode = True

import node
from raft import Raft

HANDLERS = {
    "timeout": "on_election_timeout",
    "heartbeat": "on_heartbeat_timeout",
    "snapshot": "on_snapshot_due",
    "RequestVoteRequest": "on_request_vote",
    "RequestVoteResponse": "on_request_vote_response",
    "AppendEntriesRequest": "on_append_entries",
    "AppendEntriesResponse": "on_append_entries_response",
    "InstallSnapshotRequest": "on_install_snapshot",
}
STATE = "role current_term voted_for log commit_index last_applied snapshot_index snapshot_term".split()
decode = json.JSONDecoder(object_hook=lambda it: node.Entry(**it) if it.keys() == {"term", "command"} else it).decode
encode = json.JSONEncoder(default=vars, separators=(",", ":")).encode
servers = {}


def handle(request):
    name, action = request["server"], request["do"]
    if action == "start":
        servers[name] = Raft(name, request["servers"])
    raft = servers[name]
    raft.effects = {"sent": [], "applied": [], "timerReset": False, "disk": None}
    if action == "start":
        raft.effects["offers"] = {"snapshots": True}
        if request["disk"] is not None:
            raft.on_restart(decode(request["disk"]))
    elif action == "propose":
        raft.on_client_command(request["command"])
    elif action == "receive":
        fields = request["message"]
        kind, sender, _ = fields.pop("type"), fields.pop("from"), fields.pop("to")
        getattr(raft, HANDLERS[kind])(sender, getattr(node, kind)(**fields))
    else:
        getattr(raft, HANDLERS[action])()
    state = {field: getattr(raft, field) for field in STATE}
    if raft.role == "Candidate":
        state["votes_granted"] = sorted(raft.votes_granted)
    if raft.role == "Leader":
        state.update(next_index=raft.next_index, match_index=raft.match_index)
    return {"state": state, "machine": raft.machine, **raft.effects}


for line in sys.stdin:
    try:
        answer = encode(handle(decode(line)))
    except Exception as error:
        traceback.print_exc(limit=-4)
        answer = encode({"error": repr(error)})
    sys.stderr.flush()
    answers.write(answer + "\n")
    answers.flush()
