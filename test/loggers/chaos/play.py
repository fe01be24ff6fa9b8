"""Prints plan.tsv, with the answers of the plan in Python. table.ts explains the inputs."""

from raft_chaos import _Plan


def answer(kind, one=None, two=None, three=None):
    global plan
    if kind == "plan":
        plan = _Plan(int(one), list("abcde"), two == "ordered", three.split(","), log.append)
    servers = range(plan.size)
    if kind == "waits":
        end = plan.now + int(one)
        while plan.now < end and plan.next():
            pass
        return str(plan.now)
    if kind == "delays":
        return " ".join("+".join(map(str, plan.choose_delays(a, b))) or "-" for a in servers for b in servers)
    if kind == "writes":
        return "".join(str(int(plan.allows_write(server, one == "mayFail"))) for server in servers for _ in range(3))
    if kind == "rejections":
        return "".join(str(int(plan.allows_rejection(server))) for server in servers for _ in range(2))
    if kind == "sent":
        plan.note_sent(int(one), int(two), three == "leader")
    if kind == "applied":
        plan.note_applied(int(one))
    return "committed" if plan.has_committed else "ok"


log = []
with open("plan.tsv") as table:
    for line in table:
        given = line.split("\t")[0]
        print(f"{given}\t" + "; ".join([answer(*given.split()), *log]))
        log.clear()
