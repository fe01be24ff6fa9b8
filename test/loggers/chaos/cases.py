"""Chaos tests without a Raft. The argument names one. cases.mjs has the same."""

import asyncio
import collections
import sys

from raft_chaos import WriteFailed, chaos_test

seen = collections.Counter()


def count_faults(run):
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
            run.before_write(1, wait=lambda: seen.update(["slowWrite"]))
            seen["writeAfterCrash"] += crashed
        except WriteFailed:
            crashed = True
            seen["crash"] += 1
            seen["sentAfterCrash"] += run.trace.sent(1, {"type": "Ping", "to": 2}) or bool(run.arrivals(1, 2, 0))


def wrap_failed_write(run):
    for _ in run.steps():
        try:
            try:
                run.before_write("n1")
            except OSError:
                raise RuntimeError("no room")
        except RuntimeError as error:
            run.report(error)


def answer_wrongly(run):
    for step in run.steps():
        if step.kind == "propose":
            run.answered(step.command, [])


def echo(run):
    run.note("n1", ",".join(run.voters))
    run.trace.stored("n2", {"term": 5})
    run.unknown("c1")
    run.report(RuntimeError("the planted bug"), "n2")


async def never_reply(run):
    calls, handlers = [], []

    def deliver():
        handlers.append(asyncio.Future())
        return handlers[-1]

    for step in run.steps():
        if step.kind == "wait" and len(calls) < 30:
            calls.append(asyncio.create_task(run.call_async("n1", "n2", deliver, lambda: asyncio.sleep(0))))
            await asyncio.sleep(0)
    if not any(await asyncio.gather(*calls)) and handlers:
        print("each call has failed")


PLAYS = {"echo": echo, "silent": never_reply, "idle": lambda run: list(run.steps()), "early": lambda run: None, "wraps": wrap_failed_write, "slip": answer_wrongly}
name = sys.argv[1]
if name in PLAYS:
    chaos_test(PLAYS[name], ordered=False, together=3)
else:
    try:
        chaos_test(count_faults, ordered=name == "ordered", names=[1, 2, 3, 4, 5], together=9)
    except AssertionError:
        print(*sorted(+seen))
