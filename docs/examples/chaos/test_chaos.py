import asyncio, tempfile
from raft_chaos import chaos_test
from small_raft import ELECTION_TIMEOUT, AsyncServer

async def play(run):
    def send(message):
        if run.trace.sent(message["from"], message):
            for each in run.arrivals(message["from"], message["to"], message):
                run.trace.received(each["to"], each)
                servers[each["to"]].inbox.put_nowait(each)

    servers = {}
    with tempfile.TemporaryDirectory() as disk:
        for kind, me, command, _ in run.steps():
            if kind == "start":
                servers[me] = AsyncServer(me, run.servers, f"{disk}/{me}", send, run.trace.applied, run.before_write, run.trace.stored)
            if kind == "stop": await servers[me].stop()
            if kind == "propose": servers[me].propose(command, lambda _, it=command: run.answered(it))
            if kind == "read": servers[me].propose(None, lambda state, it=command: run.answered(it, state))
            if kind == "inspect": run.answered(command, servers[me].state)
            if kind == "wait": await asyncio.sleep(ELECTION_TIMEOUT / 10)

def test_chaos():
    chaos_test(play, ordered=False, offers=["read", "inspect"], header={"stores": ["term", "vote", "entries"]}, virtual=True)
