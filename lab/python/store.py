"""The state and helpers that your service builds on. You need not change this file."""

import json
from dataclasses import dataclass


@dataclass(frozen=True)
class ClientRequest:
    client: str
    # A client counts its requests from 1. It sends the next one only after a reply. A retry has the same number.
    number: int
    operation: str  # "put" or "append"
    key: str
    value: str


class Store:
    def __init__(self, raft):
        self.raft = raft
        self.data = {}  # the value of each key

    def propose(self, request):
        """Gives the request to on_client_command of your Raft."""
        self.raft.on_client_command(" ".join(map(str, vars(request).values())))

    def execute(self, request):
        """Changes data. Returns the result for the client: the key's previous value, or ""."""
        previous = self.data.get(request.key, "")
        self.data[request.key] = (previous if request.operation == "append" else "") + request.value
        return previous

    def reply(self, request, result):
        """Any server may call this. The reply is lost unless the client has asked this server."""
        self.raft.service_host.replies.append({"client": request.client, "number": request.number, "result": result})


def parse_request(command):
    """None for a command of the other stages."""
    words = command.split(" ")
    if len(words) == 5 and words[2] in ("put", "append"):
        return ClientRequest(words[0], int(words[1]), *words[2:])


class ServiceHost:
    """Keeps the service and the string machine of its Raft in step. That string has all commands that
    are not requests, and in a second line the service's snapshot."""

    def __init__(self, raft, make_service):
        self.raft, self.make_service = raft, make_service
        self.service, self.snapshot, self.replies = None, "", []

    def current(self):
        """The service. It is restored first if the Raft has loaded a snapshot."""
        snapshot = self.raft.machine.partition("\n")[2]
        if self.service is None or snapshot != self.snapshot:
            self.service, self.snapshot = self.make_service(self.raft), snapshot
            if snapshot:
                self.service.on_restore(json.loads(snapshot))
        return self.service

    def apply(self, command):
        commands, newline, snapshot = self.raft.machine.partition("\n")
        request = parse_request(command)
        if request is None:
            self.raft.machine = commands + command + newline + snapshot
            return
        self.current().on_apply(request)
        self.snapshot = json.dumps(self.service.on_snapshot() or {})
        self.raft.machine = commands + "\n" + self.snapshot
