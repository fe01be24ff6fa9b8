"""A chaos test: it runs your Raft under faults, and gives the traces to `lockstep check`.

    def play(run):
        for step in run.steps():
            if step.kind == "start": cluster.start(step.server)  # from its old storage
            if step.kind == "stop": cluster.stop(step.server)
            if step.kind == "propose": cluster.propose(step.server, step.command)
            if step.kind == "wait": time.sleep(election_timeout / 10)

    def test_chaos():
        chaos_test(play, ordered=False)

Log to run.trace, and pass each message through run.arrivals or run.call. Lockstep's docs/chaos.md
has the rest. This file has no clock and starts no thread. Any thread may call a run.

Copy this file beside raft_trace.py; it needs nothing else but Python 3.8.
"""

import asyncio
import collections
import gc
import inspect
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import threading
import traceback

if __package__:
    from .raft_trace import WireTrace, _message
else:
    from raft_trace import WireTrace, _message

__all__ = ["chaos_test", "ChaosRun", "Step", "WriteFailed"]

Step = collections.namedtuple("Step", "kind server command member", defaults=[None] * 3)
Step.__doc__ = """What the test does next. "propose" has a command. "add" and "remove" have a member."""

_THREADS = "A seed fixes the plan, but not the threads, so a failure may need several tries."


class WriteFailed(OSError):
    """The error of ChaosRun.before_write. If nothing handles it, its server has crashed."""

    server = None


def chaos_test(play, *, ordered, runs=12, offers=(), names=("n1", "n2", "n3", "n4", "n5"), header=None, check=()):
    """Calls play(run) for each seed, and checks the traces. It raises an AssertionError unless all is well.

    play: takes all steps of a ChaosRun. It may be `async`.
    ordered: whether each link keeps its order and repeats nothing, as one TCP connection does.
    runs: the seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_SEEDS=1-500 replaces them.
    offers: the further steps that the test can take: "compact", "read" and "members".
    names: of five servers. A run uses the first three, four or five.
    header: more fields for the header of each trace, such as {"firstIndex": 0}.
    check: more arguments for `lockstep check`, such as ["--mapping", "raft.mapping"].
    """
    __tracebackhide__ = True
    if not isinstance(ordered, bool):
        raise TypeError("ordered must be True or False: does each link keep its order, as one TCP connection does?")
    if not set(offers) <= {"compact", "read", "members"}:
        raise ValueError(f'offers is {offers!r}. Give a list with some of "compact", "read" and "members".')
    if isinstance(check, str):
        raise TypeError(f"check is {check!r}. Give a list of arguments, such as {check.split()!r}.")
    if len(names) != 5 or len(set(map(str, names))) != 5:
        raise ValueError(f"names is {names!r}. Give five different names.")
    seeds, command = _choose_seeds(runs), ["node", _find_lockstep(), "check", *check]
    traces = os.environ.get("LOCKSTEP_TRACES") or "traces"
    os.makedirs(traces, exist_ok=True)
    folder = os.path.abspath(tempfile.mkdtemp(prefix="chaos-", dir=traces))

    commits, has_leader, has_network, has_storage, problems, red_seed = 0, False, False, False, [], None
    for seed in seeds:
        run = ChaosRun(folder, seed, names, ordered, offers, header or {})
        error = run._play(play)
        commits, has_leader = commits + run._plan.has_committed, has_leader or run._plan.leader_term >= 0
        has_network, has_storage = has_network or run._plan.has_network, has_storage or run._plan.has_storage
        if error is not None:
            text = "".join(traceback.format_exception(type(error), error, error.__traceback__))
            problems, red_seed = [f"The run with seed {seed} had an error:\n{text}"], seed
            break
    if not problems and commits == 0:
        problems.append("No run committed after the healing. Log run.trace.applied, and let a wait be long enough.")
    if not problems and 4 * commits < len(seeds):
        advice = "Your Raft may get stuck, or a wait is too short for this machine."
        problems.append(f"Only {commits} of {len(seeds)} runs committed after the healing. {advice}")
    if not problems and not has_network:
        problems.append("No message has met the network's faults. Pass each one through run.arrivals or run.call.")

    result, first_red = _check_folder(command, folder)
    report = result.stdout or result.stderr
    if result.returncode != 0 or problems:
        named = re.search(r"/seed-(\d+)[^/]*$", first_red)
        again = f"LOCKSTEP_SEEDS={red_seed or (named[1] if named else seeds[0])} {_command_of_test()}"
        end = f"The traces and their steps are in {folder}\n{_THREADS}\nTo run this seed again: {again}"
        raise AssertionError("\n".join(["The chaos test failed.", *problems, report, end]))
    print(f"{report}chaos: {commits} of {len(seeds)} runs committed after the healing")
    if ordered:
        print("chaos: no message was repeated or overtaken, because the links are ordered")
    if not has_storage:
        print("chaos: no write could fail, because nothing calls before_write")
    if not has_leader:
        print("chaos: no fault was aimed at a leader, because no sent message has the fields term and entries")
    if not os.environ.get("LOCKSTEP_TRACES"):
        shutil.rmtree(folder)


class ChaosRun:
    """One cluster under the faults of one seed. chaos_test makes it. It has `seed`, `servers` and `trace`."""

    def __init__(self, folder, seed, names, ordered, offers, header):
        self._lock = threading.RLock()
        self._plan = _Plan(seed, [str(name) for name in names], ordered, offers, self._log_step)
        self.seed, self.servers = seed, list(names)[: self._plan.size]
        self._path = os.path.join(folder, f"seed-{seed}.ndjson")
        self.trace = _WatchedTrace(self, {**({"votersChange": True} if "members" in offers else {}), **header})
        self._steps = open(os.path.join(folder, f"seed-{seed}.steps"), "w", encoding="utf-8", buffering=1)
        self._steps.write("lockstep chaos steps\n")
        self._held, self._started = collections.defaultdict(list), set()
        self._error, self._has_taken_all, self._is_over = None, False, False

    def steps(self):
        """The steps, in order. Finish each before you ask for the next. It logs the restarts."""
        while True:
            with self._lock:
                planned = self._plan.next()
                if planned is None:
                    self._has_taken_all = True
                    return
                kind, server, command, member = planned
                if kind == "start":
                    self._start(server)
            yield Step(kind, self._name(server), command, self._name(member))

    def arrivals(self, sender, receiver, message):
        """What the receiver gets now: nothing, this message, or older ones too, also of other senders.

        A message may be any value. It may arrive later or twice, so do not change it.
        """
        return self._arrive("messages", sender, receiver, message)

    def call(self, sender, receiver, deliver, wait):
        """Makes a call that waits for its reply. It returns the reply, or None if the call has failed.

        deliver() gives the request to the receiver, and returns the reply or None. It may run twice, or
        after this call has failed. wait() takes as long as the step "wait".
        """
        own, reply = [deliver], None
        for each in self._arrive("calls", sender, receiver, own):
            try:
                answer = each[0]()
                reply = answer if each is own else reply
            except Exception as error:
                self.report(error)
        delay = None if reply is None else self._delay_reply(receiver, sender)
        for _ in range(1 if delay is None else delay):
            wait()
        return None if delay is None else reply

    def before_write(self, server, may_fail=False):
        """Call it before each write to the storage. It may raise WriteFailed, and stop the server there.

        With may_fail, it may also fail only this write. Use that if your Raft handles such an error.
        """
        with self._lock:
            if self._is_over or self._plan.allows_write(self._index(server), may_fail):
                return
        error = WriteFailed(f"The chaos test has failed a write of {server}.")
        error.server = server
        raise error

    def report(self, error):
        """Fails the test with an error that you have caught. A WriteFailed only stops its server."""
        cause = error
        while cause is not None and not isinstance(cause, WriteFailed):
            cause = cause.__cause__ or cause.__context__
        with self._lock:
            if cause is None:
                self._error = error if self._error is None else self._error
            elif not self._is_over:
                self._plan.crash(self._index(cause.server))

    def _play(self, play):
        """Returns the first error, or None."""

        async def finish(playing):
            asyncio.get_running_loop().set_exception_handler(
                lambda _, context: self.report(context["exception"]) if "exception" in context else None
            )
            await playing

        hook, threading.excepthook = threading.excepthook, lambda ended: self.report(ended.exc_value)
        try:
            playing = play(self)
            if inspect.isawaitable(playing):
                asyncio.run(finish(playing))
                # asyncio reports the error of a task that nobody awaits only when it frees that task.
                gc.collect()
        except Exception as error:
            self.report(error)
        finally:
            threading.excepthook = hook
            with self._lock:
                self._is_over = True
                self.trace.close()
                self._steps.close()
        if not self._has_taken_all:
            advice = "If a step can raise WriteFailed, catch that, and give it to run.report."
            self.report(RuntimeError(f"The test has not taken all steps. {advice}"))
        return self._error

    def _start(self, server):
        if server in self._started:
            self.trace.restarted(self.servers[server])
        self._started.add(server)
        if self._plan.is_ordered:
            # A restart breaks the connections.
            for key in [key for key in self._held if key[1] == server]:
                del self._held[key]

    def _arrive(self, kind, sender, receiver, message):
        with self._lock:
            plan, sender, receiver = self._plan, self._index(sender), self._index(receiver)
            if self._is_over or not plan.is_reachable(receiver):
                return []
            # Another sender's thread could overtake this one, so an ordered link has its own queue.
            held = self._held[kind, receiver, sender if plan.is_ordered else None]
            delays = plan.choose_delays(sender, receiver)
            # A later call in another thread could overtake one that is held, so an ordered link only loses calls.
            held += [(plan.now + (0 if plan.is_ordered and kind == "calls" else delay), message) for delay in delays]
            due = [each for at, each in held if at <= plan.now]
            held[:] = [each for each in held if each[0] > plan.now]
            return due

    def _delay_reply(self, sender, receiver):
        with self._lock:
            delays = [] if self._is_over else self._plan.choose_delays(self._index(sender), self._index(receiver))
        return None if not delays else 0 if self._plan.is_ordered else delays[0]

    def _index(self, server):
        name = str(getattr(server, "server", server))
        if name not in self._plan.names:
            raise ValueError(f"{name} is not among the servers of this run, {self.servers}. See the option `names`.")
        return self._plan.names.index(name)

    def _name(self, index):
        return None if index is None else self.servers[index]

    def _log_step(self, text):
        """The size of the trace lets `lockstep check` put the step between the right lines."""
        self._steps.write(f"{os.path.getsize(self._path)} {text}\n")


class _WatchedTrace(WireTrace):
    """Tells the plan who leads, and what is applied. A server that has stopped in a write sends nothing."""

    def __init__(self, run, header):
        super().__init__(run._path, run.servers, **header)
        self._run = run

    def sent(self, server, message):
        run = self._run
        with run._lock:
            index = run._index(server)
            fields = {name.replace("_", "").lower(): each for name, each in _message(message).items()}
            is_lost = fields.get("success") is False and not run._plan.allows_rejection(index)
            if is_lost or run._plan.has_crashed[index] or not super().sent(server, message):
                return False
            term = str(fields.get("term", fields.get("currentterm")))
            # A pre-vote has a term that nobody is in.
            is_pre_vote = fields.get("prevote") or "prevote" in str(fields.get("type")).replace("_", "").lower()
            if term.isdigit() and not is_pre_vote:
                run._plan.note_sent(index, int(term), "entries" in fields or "prevlogindex" in fields)
            return True

    def applied(self, server, index, command):
        with self._run._lock:
            is_logged = super().applied(server, index, command)
            if is_logged:
                self._run._plan.note_applied(int(index))
            return is_logged

    def _log(self, server, event, encode):
        with self._run._lock:
            return not self._run._is_over and super()._log(server, event, encode)


# Time is counted in waits. Ten of them are one election timeout.
_HEALING, _LAST_PROPOSALS, _GIVING_UP = 400, 440, 700
_DELAYS = [1, 1, 2, 4, 8, 15, 25, 40]


class _Plan:
    """Chooses all faults, as a pure function of the seed and the calls. It is the same in each language.

    Servers are numbers from 0, and rates are percentages.
    """

    def __init__(self, seed, names, is_ordered, offers, log):
        self.size = size = 3 + (seed - 1) % 3
        self.names, self.is_ordered, self._log, self._all = names[:size], is_ordered, log, range(size)
        # Threads decide the order of messages and writes. With one generator, that would change all steps.
        self._steps, self._network, self._disk = (_Random(3 * seed + stream) for stream in range(3))
        pick = self._steps.pick
        # Some runs spare the leader, because only a long term has late messages of the same term.
        self._spares_leader = self._steps.happens(25)
        self._propose_rate, self._bounce_rate = pick([5, 15, 40]), pick([0, 10, 40])
        self._ambush_rate, self._contest_rate = pick([0, 30, 60]), pick([0, 20, 50])
        self._loss_rate, self._copy_rate = pick([0, 0, 3, 10]), pick([3, 10, 20])
        self._late_rate = pick([0, 1, 3] if is_ordered else [0, 3, 10, 20])
        self._write_rate = pick([0, 1, 1, 4])
        self._offers, self._offer_rate = offers, pick([2, 5, 15])

        self.now, self._phase_end, self._queue, self._is_over = 0, 20, collections.deque(), False
        # The first is as the queued steps leave it. The second is as the test has it now.
        self._will_run, self._runs, self._starting = [False] * size, [False] * size, None
        self.has_crashed, self._has_written, self._is_removed = [False] * size, [False] * size, [False] * size
        self._terms, self._has_new_term = [0] * size, [False] * size
        self._has_failed_write, self._silent_until = [False] * size, [0] * size
        self._leader, self.leader_term, self._burst, self._commands = 0, -1, 0, 0
        self._cut, self._last_due = set(), collections.Counter()
        self._applied, self._applied_before, self.has_committed = -1, None, False
        self.has_network = self.has_storage = False

    def next(self):
        """The next step, as its kind, server, command and member. None after the last."""
        self._starting = None
        if not self._queue and not self._is_over:
            self._plan_until_wait()
        if not self._queue:
            return None
        kind, server, command, member = step = self._queue.popleft()
        if kind == "wait":
            self.now += 1
            return step
        if kind == "start":
            self._runs[server], self.has_crashed[server], self._starting = True, False, server
        if kind == "stop":
            self._runs[server] = False
        what = command if member is None else self.names[member]
        self._log(f"{kind} {self.names[server]}" if what is None else f"{kind} {what} at {self.names[server]}")
        return step

    def is_reachable(self, server):
        return self._runs[server] and not self.has_crashed[server] and server != self._starting

    def note_sent(self, server, term, is_leader):
        """A new leader is often cut off at once. So is a new candidate, so that a rival gets the same term."""
        is_new_candidate, is_new_leader = term > max(self._terms), is_leader and term > self.leader_term
        self._has_written[server] = False
        if term > self._terms[server]:
            self._terms[server], self._has_new_term[server] = term, True
        if is_new_leader:
            self._leader, self.leader_term = server, term
        if self.now >= _HEALING or self._spares_leader or not (is_new_leader or is_new_candidate):
            return
        random = self._network
        if not random.happens(self._ambush_rate if is_new_leader else self._contest_rate):
            return
        other = (server + 1 + random.below(self.size - 1)) % self.size
        shape = random.below(3) if is_new_leader else 0
        self._split([server, other] if shape == 1 and self.size > 3 else [server])
        if shape == 0:
            self._cut.remove((server, other))
            self._log(f"let {self.names[server]} reach {self.names[other]}")
        self._phase_end = self.now + 15 + random.below(20)
        self._burst = random.below(5) if is_new_leader else 0

    def note_applied(self, index):
        self._applied = max(self._applied, index)
        self.has_committed = self._applied_before is not None and self._applied > self._applied_before

    def choose_delays(self, sender, receiver):
        """For each copy of a message that arrives: after how many waits."""
        self.has_network = True
        random, link, is_faulty = self._network, (sender, receiver), self.now < _HEALING
        if not self._runs[sender] or self.has_crashed[sender] or not self.is_reachable(receiver):
            return []
        if sender == receiver:
            return [0]
        if is_faulty and (link in self._cut or random.happens(self._loss_rate)):
            return []
        delay = random.pick(_DELAYS) if is_faulty and random.happens(self._late_rate) else 0
        if self.is_ordered:
            self._last_due[link] = max(self._last_due[link], self.now + delay)
            return [self._last_due[link] - self.now]
        return [delay, random.pick(_DELAYS)] if is_faulty and random.happens(self._copy_rate) else [delay]

    def allows_write(self, server, may_fail):
        """A write fails more often if it follows another one, with no message between them."""
        self.has_storage = True
        if not self.is_reachable(server) or self.now >= _HEALING:
            return not self.has_crashed[server]
        rate = self._write_rate * (5 if self._has_written[server] else 1)
        self._has_written[server] = True
        if not self._disk.happens(rate):
            return True
        self._log(f"fail a write of {self.names[server]}")
        if not may_fail or self._disk.happens(30):
            self.crash(server)
            return False
        self._has_failed_write[server], self._silent_until[server] = True, self.now + 10
        # The leader's next request would repair what the failure has left.
        if server != self._leader and not self._spares_leader and self._disk.happens(70):
            self._split([self._leader])
            self._phase_end = self.now + 35
        return False

    def allows_rejection(self, server):
        """A rejection after a failed write would look like lost entries. So the first one is lost, and all
        within an election timeout. A server that has really lost entries rejects later requests too.
        """
        has_failed, self._has_failed_write[server] = self._has_failed_write[server], False
        return not has_failed and self.now >= self._silent_until[server]

    def crash(self, server):
        if self.is_reachable(server):
            self.has_crashed[server] = True
            self._log(f"crash {self.names[server]}")

    def _plan_until_wait(self):
        self._restart([server for server in self._all if self.has_crashed[server]])
        if self.now == _HEALING:
            self._split([])
        if self.now in (0, _HEALING):
            self._set_running(self._all, True)
        elif self.now < _HEALING:
            self._plan_faults()
        elif self.has_committed and self.now % 20 == 0 or self.now == _GIVING_UP:
            self._set_running(self._all, False)
            self._is_over = True
            return
        elif self.now >= _LAST_PROPOSALS and self.now % 20 == 0:
            if self.now == _LAST_PROPOSALS:
                self._applied_before = self._applied
            for server in self._all:
                self._propose(server)
        self._queue.append(("wait", None, None, None))

    def _plan_faults(self):
        random = self._steps
        if self.now >= self._phase_end:
            self._begin_phase()
        # A server that has just shown a new term may just have voted.
        for server in self._all:
            if self._has_new_term[server] and self._will_run[server] and random.happens(self._bounce_rate):
                self._restart([server])
            self._has_new_term[server] = False
        if self._burst > 0:
            self._burst -= 1
            self._propose(self._leader)
        if random.happens(self._propose_rate):
            self._propose(self._choose_server())
        for kind in ("compact", "read"):
            if kind in self._offers and random.happens(self._offer_rate):
                self._ask(kind, self._choose_server())
        if "members" in self._offers and random.happens(3):
            # The first two servers stay, because a single voter sends no messages that could be checked.
            member = 2 + random.below(self.size - 2)
            self._is_removed[member] = not self._is_removed[member]
            self._ask("remove" if self._is_removed[member] else "add", self._leader, None, member)

    def _begin_phase(self):
        random = self._steps
        self._phase_end = self.now + 5 + random.below(30)
        self._set_running([server for server in self._all if random.happens(80)], True)
        self._split([])
        faults = ["isolate", "isolate", "deafen", "split", "stop", "restartAll"]
        fault = random.pick(["none", "stopFollower"] if self._spares_leader else ["none", "none", *faults])
        if fault in ("isolate", "deafen"):
            self._split([self._choose_server()], is_one_way=fault == "deafen")
            self._burst = random.below(5)
        elif fault == "split":
            self._split([server for server in self._all if random.happens(50)])
        elif fault == "stop":
            self._set_running([self._choose_server()], False)
        elif fault == "stopFollower":
            self._set_running([(self._leader + 1 + random.below(self.size - 1)) % self.size], False)
        elif fault == "restartAll":
            self._restart(self._all)

    def _split(self, side, is_one_way=False):
        """Cuts the links between this side and the others, or only those that lead to it. All others heal."""
        was_cut, inward = bool(self._cut), {(one, other) for one in self._all for other in side if one not in side}
        self._cut = inward if is_one_way else inward | {link[::-1] for link in inward}
        names = " ".join(self.names[server] for server in side)
        if self._cut:
            self._log(f"let nothing reach {names}" if is_one_way else f"cut off {names}")
        elif was_cut:
            self._log("heal the network")

    def _choose_server(self):
        return self._leader if self._steps.happens(50) else self._steps.below(self.size)

    def _restart(self, servers):
        self._set_running(servers, False)
        self._set_running(servers, True)

    def _set_running(self, servers, runs):
        for server in servers:
            if self._will_run[server] != runs:
                self._will_run[server] = runs
                self._queue.append(("start" if runs else "stop", server, None, None))

    def _propose(self, server):
        self._commands += 1
        self._ask("propose", server, f"c{self._commands}")

    def _ask(self, kind, server, command=None, member=None):
        if self._will_run[server]:
            self._queue.append((kind, server, command, member))


class _Random:
    """SplitMix with 32 bits, which each language can compute exactly."""

    def __init__(self, seed):
        self._state = seed

    def below(self, count):
        bits = self._state = (self._state + 0x9E3779B9) & 0xFFFFFFFF
        bits = ((bits ^ bits >> 16) * 0x21F0AAAD) & 0xFFFFFFFF
        bits = ((bits ^ bits >> 15) * 0x735A2D97) & 0xFFFFFFFF
        return (bits ^ bits >> 15) % count

    def happens(self, percent):
        return self.below(100) < percent

    def pick(self, choices):
        return choices[self.below(len(choices))]


def _check_folder(command, folder):
    """Gives the ended check, and from its JSON the name of the trace that its text explains first."""
    with open(f"{folder}.json", "w+", encoding="utf-8") as file:
        result = subprocess.run([*command, f"--report=json={file.name}", folder], capture_output=True, encoding="utf-8")
        # It stays empty if the check cannot start.
        report = json.loads(file.read() or "{}")
    os.remove(file.name)
    return result, report.get("firstRed", "")


def _choose_seeds(runs):
    text = os.environ.get("LOCKSTEP_SEEDS") or f"1-{runs}"
    found = re.fullmatch(r"([1-9][0-9]{0,8})(?:-([1-9][0-9]{0,8}))?", text)
    seeds = range(int(found[1]), int(found[2] or found[1]) + 1) if found else []
    if not seeds:
        raise ValueError(f"The seeds are {text}. Ask for at least one run, or set LOCKSTEP_SEEDS to 7 or 1-500.")
    return seeds


def _find_lockstep():
    folders = [pathlib.Path.cwd(), *pathlib.Path.cwd().parents]
    names = ["lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"]
    found = (folder / name for folder in folders for name in names if (folder / name).is_file())
    program = os.environ.get("LOCKSTEP") or next(found, None)
    if program is None:
        raise RuntimeError("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.")
    return str(program)


def _command_of_test():
    test = os.environ.get("PYTEST_CURRENT_TEST", "").rpartition(" ")[0]
    arguments = ["-m", "pytest", test] if test else getattr(sys, "orig_argv", [None, *sys.argv])[1:]
    return shlex.join([os.path.basename(sys.executable), *arguments])
