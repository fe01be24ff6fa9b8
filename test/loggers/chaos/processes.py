"""python3 processes.py runs each server of small_raft.py in its own process. A stop is SIGKILL."""

import json
import os
import socket
import subprocess
import sys
import tempfile
import time

import small_raft
from raft_chaos import chaos_test, join

# A process needs time to start.
small_raft.ELECTION_TIMEOUT = TIMEOUT = 0.15


def serve(me, address, folder, descriptor, ports):
    def send(message):
        if run.trace.sent(me, message):
            for each in run.arrivals(me, message["to"], message):
                own.sendto(json.dumps(each).encode(), ("127.0.0.1", json.loads(ports)[each["to"]]))

    run, own = join(address), socket.socket(fileno=int(descriptor))
    server = small_raft.Server(me, run.voters, folder, send, run.trace.applied, run.before_write, run.trace.stored)
    while True:
        message = json.loads(own.recv(65536))
        if message["type"] == "propose":
            server.propose(message["id"], lambda _, it=message["id"]: run.answered(it))
        elif message["type"] == "read":
            server.propose(None, lambda state, it=message["id"]: run.answered(it, state))
        elif run.trace.received(me, message):
            server.inbox.put(message)


def play(run):
    processes, sockets = {}, {me: socket.socket(type=socket.SOCK_DGRAM) for me in run.servers}
    for each in sockets.values():
        each.bind(("127.0.0.1", 0))
    ports = json.dumps({me: each.getsockname()[1] for me, each in sockets.items()})
    with tempfile.TemporaryDirectory() as disk:
        try:
            for kind, me, command, _ in run.steps():
                if kind == "start":
                    descriptor = sockets[me].fileno()
                    arguments = [me, run.address(me), os.path.join(disk, me), str(descriptor), ports]
                    processes[me] = subprocess.Popen([sys.executable, "-S", __file__, *arguments], pass_fds=[descriptor])
                elif kind == "stop":
                    processes[me].kill()
                    processes.pop(me).wait()
                elif kind == "wait":
                    time.sleep(TIMEOUT / 10)
                else:
                    sockets[me].sendto(json.dumps({"type": kind, "id": command}).encode(), sockets[me].getsockname())
        finally:
            for process in processes.values():
                process.kill()


if sys.argv[1:]:
    serve(*sys.argv[1:])
else:
    chaos_test(play, ordered=False, offers=["read"], header={"stores": ["term", "vote", "entries"]})
