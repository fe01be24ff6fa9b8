"""Chaos tests without a Raft. The argument names one. cases.mjs has the same."""

import asyncio
import collections
import sys
import tempfile
import threading

from raft_chaos import ChaosRun, WriteFailed, chaos_test


def idle(run):
    list(run.steps())


def commit(run):
    for number, _ in enumerate(run.steps()):
        run.trace.applied("n1", number, "c")


def wrap_failed_write(run):
    for number, _ in enumerate(run.steps()):
        run.arrivals("n1", "n2", run.trace.applied("n1", number, "c"))
        try:
            try:
                run.before_write("n1")
            except OSError:
                raise RuntimeError("no room")
        except RuntimeError as error:
            run.report(error)


def error_in_thread(run):
    if run.seed == 2:
        thread = threading.Thread(target=lambda: 1 / 0)
        thread.start()
        thread.join()
    idle(run)


async def error_in_task(run):
    async def divide(server):
        return 1 / 0

    server = {}
    server["task"] = asyncio.create_task(divide(server))
    await asyncio.sleep(0)
    idle(run)


def count_faults(folder, seed, ordered, seen):
    run = ChaosRun(folder, seed, [1, 2, 3, 4, 5], ordered, [], {})
    last, crashed = 0, False
    for number, step in enumerate(run.steps()):
        if step.kind == "start" and step.server == 1:
            crashed = False
        if step.kind != "wait":
            continue
        for each in run.arrivals(2, 3, number):
            seen["late"] += each < number
            seen["outOfOrder"] += each <= last
            last = each
        waits = []
        reply = run.call(2, 3, lambda number=number: number, lambda: waits.append(1))
        seen["wrongReply"] += reply not in (None, number)
        seen["lostCall" if reply is None else "lateReply" if waits else "reply"] += 1
        try:
            run.before_write(1)
            seen["writeAfterCrash"] += crashed
        except WriteFailed:
            crashed = True
            seen["crash"] += 1
            seen["sentAfterCrash"] += run.trace.sent(1, {"type": "Ping", "to": 2}) or bool(run.arrivals(1, 2, 0))


def faults(ordered):
    seen = collections.Counter()
    with tempfile.TemporaryDirectory() as folder:
        for seed in range(1, 7):
            count_faults(folder, seed, ordered, seen)
    print(*sorted(+seen))


PLAYS = {"idle": idle, "error": error_in_thread, "task": error_in_task, "early": lambda run: None}
PLAYS.update(unplugged=commit, stuck=lambda run: commit(run) if run.seed == 1 else idle(run), wraps=wrap_failed_write)
if sys.argv[1] in PLAYS:
    chaos_test(PLAYS[sys.argv[1]], ordered=sys.argv[1] == "wraps", runs=5)
else:
    faults(sys.argv[1] == "ordered")
