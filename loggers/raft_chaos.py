"""A chaos test: it runs your Raft under faults, and checks its messages, its answers and its progress.

    async def play(run):
        for step in run.steps():
            if step.kind == "start": cluster.start(step.server)  # from its old storage
            if step.kind == "stop": cluster.stop(step.server)
            if step.kind == "propose": cluster.propose(step.server, step.command)
            if step.kind == "wait": await asyncio.sleep(election_timeout / 10)

    def test_chaos():
        chaos_test(play, ordered=False, virtual=True)

Log to run.trace, and pass each message through run.arrivals or run.call. Lockstep's docs/chaos.md
has the rest. A Raft with threads leaves out `async` and `virtual`, and any thread may call a run.
The plan and the verdict are in lockstep.mjs, which this file starts: see loggers/chaos-protocol.md.

Copy this file beside raft_trace.py; it needs nothing else but Python 3.15 and Node.js.
"""

import asyncio
import collections
import concurrent.futures
import contextlib
import contextvars
import dis
import inspect
import json
import os
import pathlib
import random
import selectors
import signal
import socket
import subprocess
import sys
import threading
import time
import traceback
import weakref

if __package__:
    from .raft_trace import Life, _json_line, _message, _NotWhole, _plain
else:
    from raft_trace import Life, _json_line, _message, _NotWhole, _plain

__all__ = ["chaos_test", "join", "ChaosRun", "Step", "WriteFailed"]

Step = collections.namedtuple("Step", "kind server command member", defaults=[None] * 3)
Step.__doc__ = """What the test does next. A request has a command. "add", "remove" and "transfer" have a member."""

# The three numbers of a server in the plan's state.
_ASKS, _REACHABLE, _WRITE = range(3)
_LONGEST_CALL = 120
# The servers for which the present task has acted. If it is only one, an error of that task is its own.
_ACTED_FOR = contextvars.ContextVar("acted_for", default=frozenset())

# What time.time() gives at the start of each run in virtual time: 1 January 2030.
_FIRST_DATE = 1_893_456_000
# A step is blocked when it has outlasted both so many turns of the loop and so many virtual seconds.
_BLOCKED_TURNS, _BLOCKED_SECONDS = 10_000, 60
_LONGEST_CALL_OF_THREAD = _SPIN_SECONDS = 0.0001
# An id of sys.monitoring that no debugger, profiler or tool for coverage has.
_MONITOR = 4
_NEEDS_ASYNC = 'virtual=True simulates the clock of asyncio, so play must be `async`. With threads, leave that option out. If your test simulates the time itself, give virtual="own".'


class WriteFailed(OSError):
    """The error of ChaosRun.before_write. If nothing handles it, its server has crashed."""

    server = _run = None


class _Blocked(BaseException):
    """Ends a step that the plan has given up on."""


def chaos_test(play, *, ordered, names=("n1", "n2", "n3", "n4", "n5"), **options):
    """Calls play(run) for each seed. It raises an AssertionError if the test is red.

    play: takes all steps of a ChaosRun. It may be `async`.
    ordered: whether each link keeps its order and repeats nothing, as one TCP connection does.
    virtual: True gives an `async` play a simulated clock and seeded chance, so a seed repeats exactly.
        "own" says that the test simulates the time itself.
    runs: the seeds are 1 to this number. LOCKSTEP_SEEDS=7 or LOCKSTEP_FOR=10m replaces them.
    together: how many runs play at the same time, each in its own thread. With virtual=True, only one does.
    offers: the further steps that the test can take, such as ["read", "inspect"].
    names: of five servers. A run uses the first ones.
    header: more fields for the header of each trace, such as {"firstIndex": 0}.
    check: more arguments for `lockstep check`, such as ["--mapping", "raft.mapping"].
    """
    __tracebackhide__ = True
    given = {name: value for name, value in options.items() if value is not None}
    # pytest-timeout ends a test by this timer.
    if hasattr(signal, "getitimer") and (seconds := signal.getitimer(signal.ITIMER_REAL)[0]):
        given["secondsLeft"] = seconds
    first_line = json.dumps({"ordered": ordered, "names": _plain(list(names)), **given}, default=_to_json)
    pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
    is_virtual = options.get("virtual") is True
    with (
        subprocess.Popen(["node", _find_lockstep(), "chaos-plan"], **pipes) as child,
        _VirtualTime() if is_virtual else contextlib.nullcontext() as clock,
    ):
        plan = _Plan(child.stdout, child.stdin)
        waves = _Waves(plan, child.stderr, clock)
        try:
            plan.tell(first_line)
            while fields := plan.ask("runs"):
                sizes = zip(fields[::2], fields[1::2])
                runs = [ChaosRun(plan, int(seed), list(names)[: int(size)], ordered) for seed, size in sizes]
                for run in runs:
                    run._begin()
                waves.play(play, runs)
        finally:
            report = waves.end()
    if child.returncode != 0 or not report:
        raise AssertionError(report or f"{child.args[1]} gave no report. It must be the lockstep.mjs of this release.")
    print(report, end="")


def join(address):
    """The run, for a server in a process of its own. `address` is from run.address(server).

    Call it first, before the server reads its storage. With asyncio, call it inside the event loop.
    """
    port, _, key = address.partition(":")
    link = socket.create_connection(("127.0.0.1", int(port)))
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    plan = _Plan(link.makefile("rb"), link.makefile("wb"), is_joined=True)
    if not (fields := plan.ask("join", key)):
        raise RuntimeError("The chaos test does not know this address. Ask for a new one at each start.")
    run = ChaosRun(plan, int(fields[0]), fields[3:], fields[2] == "1")
    run._begin()
    run._ask("state")
    report = lambda error, _=None: run.report(error, run.servers[int(fields[1])])
    threading.excepthook = lambda ended: report(ended.exc_value)
    with contextlib.suppress(RuntimeError):
        loop = asyncio.get_running_loop()
        # The process will be killed, so a failed task cannot wait for the end.
        _watch_tasks(loop, report, lambda task: loop.call_later(0.01, _report_unseen, task, report))
    return run


class ChaosRun:
    """One cluster under the faults of one seed. chaos_test makes it.

    It has `seed`, `trace`, `servers`, and `voters`: those servers that are in the first configuration.
    A run from `join` has no `voters`, so give them to the process with its address.
    """

    def __init__(self, plan, seed, servers, ordered):
        self.seed, self.servers, self.voters, self.trace = seed, servers, None, _Trace(self)
        self._chance, self._told_time = seed, None
        self._plan, self._lock, self._is_ordered = plan, plan.lock, ordered
        self._places = {str(name): place for place, name in enumerate(servers)}
        # Empty before the first step, and after the run.
        self._state, self._is_over, self._steps, self._needs_loop = [], False, 0, None
        self._held, self._started, self._used = collections.defaultdict(list), set(), set()
        self._writes, self._turns, self._receipts = (collections.Counter() for _ in range(3))
        # By a receiver's place: the future reply of each call that waits for its handler.
        self._open_calls = collections.defaultdict(dict)

    def steps(self):
        """The steps, in order. Finish each before you ask for the next. It logs the restarts."""
        if self._needs_loop and asyncio._get_running_loop() is not self._needs_loop:
            self._tell("real", "a play that is not async", json.dumps(_NEEDS_ASYNC))
            raise _Abandoned
        while True:
            with self._lock:
                kind, server, command, member = self._ask("next", results=4) or ["end"] * 4
                if kind == "end":
                    return
                self._receipts.clear()
                self._turns.clear()
                self._steps += 1
                if kind == "start":
                    self._start(int(server))
            server, member = (self.servers[int(place)] if place else None for place in (server, member))
            yield Step(kind, server, command or None, member)
            if kind in ("stop", "unplug"):
                self._fail_calls(server)

    def answered(self, command, state=None):
        """Reports the success of a step "propose". For "read" and "inspect", add the list of the applied commands."""
        shown = {} if state is None else {"state": state}
        self._tell("answered", json.dumps({"id": command, **shown}, default=_to_json))

    def refused(self, command):
        """Reports that the command of a step "propose", "add" or "remove" will never run."""
        self._tell("answered", json.dumps({"id": command, "refused": True}))

    def unknown(self, command):
        """Reports that a proposal or a read has ended with an error, such as a timeout. It may still run."""
        self._tell("answered", json.dumps({"id": command, "unknown": True}))

    def note(self, server, text):
        """Writes a text into the trace, such as a line of your Raft's own log. The check ignores it."""
        self.trace._log(server, "note", lambda: str(text))

    def arrivals(self, sender, receiver, message):
        """What the receiver gets now: nothing, this message, or older ones too, also of other senders.

        A message may be any value. It may arrive later or twice, so do not change it.
        """
        return self._arrive("messages", sender, receiver, message)

    def call(self, sender, receiver, deliver, wait):
        """Makes a call that waits for its reply. It returns the reply, or None if the call has failed.

        deliver() gives the request to the receiver, and returns the reply or None. It may run twice, or
        after this call has failed. wait() takes as long as the step "wait".

        For a Raft that replies by callback, deliver() returns a concurrent.futures.Future of the reply.
        The call fails if that is cancelled, or if the receiver stops first.
        """
        own, reply = [deliver], None
        for each in self._arrive("calls", sender, receiver, own):
            try:
                answer = _require_plain(each[0](), "call_async")
                if isinstance(answer, concurrent.futures.Future):
                    answer = self._follow(receiver, answer)
                reply = answer if each is own else reply
            except Exception as error:
                self.report(error, receiver)
        if isinstance(reply, concurrent.futures.Future):
            reply = reply.result()
        reply, waits = self._return(sender, receiver, reply)
        for _ in waits:
            _require_plain(wait(), "call_async")
        return reply

    async def call_async(self, sender, receiver, deliver, wait):
        """The same as `call`, for asyncio. deliver() and wait() each return something to await."""

        async def attempt(each):
            try:
                return await each[0]()
            except Exception as error:
                self.report(error, receiver)

        own, answer = [deliver], None
        for each in self._arrive("calls", sender, receiver, own):
            # A request goes on if its caller is cancelled.
            handled = self._follow(receiver, asyncio.create_task(attempt(each)))
            answer = handled if each is own else answer
        reply, waits = self._return(sender, receiver, answer and await asyncio.wrap_future(answer))
        for _ in waits:
            await wait()
        return reply

    def before_write(self, server, may_fail=False, wait=None):
        """Call it before each write to the storage. It may raise WriteFailed, and stop the server there.

        With may_fail, it may also fail only this write. Use that if your Raft handles such an error.
        With wait, some writes are slow. wait() takes as long as the step "wait".
        """
        for _ in range(self._begin_write(server, may_fail, wait is not None)):
            _require_plain(wait(), "before_write_async")

    async def before_write_async(self, server, wait, may_fail=False):
        """The same as `before_write`, for asyncio. wait() returns something to await."""
        for _ in range(self._begin_write(server, may_fail, True)):
            await wait()

    def report(self, error, server=None):
        """Fails the test with an error that you have caught. Name its server, if you know it.

        A WriteFailed only stops its server, also inside a group or as the cause of another error.
        """
        place = [] if server is None else [self._find(server)]
        for text in _stop_or_describe(error):
            with self._lock:
                if not self._tell("error", text, *place):
                    self._plan.tell("error", 0, text)
                self._plan.flush()

    def address(self, server):
        """In the step "start": the text that the server's new process gives to `join`."""
        return (self._ask("address", self._find(server)) or [""])[0]

    def _begin(self):
        voters, chance, text = self._plan.ask("begin", self.seed) or [len(self.servers), self.seed, ""]
        self.voters, self._chance = self.servers[: int(voters)], int(chance)
        if text:
            _say(text)

    def _play(self, play, clock):
        try:
            if clock is not None:
                clock.play(self, play)
            elif inspect.isawaitable(playing := play(self)):
                _run_tasks(playing, self)
        except (Exception, SystemExit) as error:
            self.report(error)
        finally:
            with self._lock:
                self._state, self._is_over = [], True

    def _follow(self, receiver, handler):
        """The future reply of a future handler. It is None if that fails, or if its server stops."""
        reply, calls = concurrent.futures.Future(), self._open_calls[self._find(receiver)]

        def finish(_):
            with self._lock:
                calls.pop(reply, None)
            error = None if handler.cancelled() else handler.exception()
            if error is not None:
                self.report(error, receiver)
            _settle(reply, None if handler.cancelled() or error is not None else handler.result())

        with self._lock:
            # The event loop has only a weak reference to a task.
            calls[reply] = handler
        handler.add_done_callback(finish)
        return reply

    def _fail_calls(self, server):
        with self._lock:
            replies = list(self._open_calls[self._find(server)])
        for reply in replies:
            _settle(reply, None)

    def _return(self, caller, callee, reply):
        """The reply, or None if it is lost. And one item for each wait before the caller knows."""
        with self._lock:
            times = [] if reply is None else self._take_fate("calls", callee, caller)
        if not times:
            return None, range(1)
        waits = range(min(times[0] - self._read(0), _LONGEST_CALL))
        return reply, (each for each in waits if self._read(0) < times[0] and self._read_server(caller, _REACHABLE))

    def _begin_write(self, server, may_fail, may_wait):
        """The number of waits before the write."""
        with self._lock:
            place = self._find(server)
            self._use("storage")
            self._writes[place] += 1
            is_due = 0 < self._read_server(server, _WRITE) <= self._writes[place]
            result = is_due and self._ask("write", place, int(may_fail), int(may_wait))
        if result != ["-1"]:
            return int(result[0]) if result else 0
        error = WriteFailed(f"The chaos test has failed a write of {server}.")
        error.server, error._run = server, self
        raise error

    def _start(self, place):
        if place in self._started:
            self.trace.restarted(self.servers[place])
        self._started.add(place)
        self._writes[place] = 0
        # A restart breaks the connections.
        for key in [key for key in self._held if self._is_ordered and key[1] == place]:
            del self._held[key]

    def _log(self, server, event, line):
        place, asks = self._find(server), self._read_server(server, _ASKS)
        if event not in ("received", "restarted") and server not in _ACTED_FOR.get():
            _ACTED_FOR.set(_ACTED_FOR.get() | {server})
        is_reply = event == "sent" and self._receipts[place] > 0
        self._receipts[place] += (event == "received") - is_reply
        if event == "sent":
            self._writes[place] = 0
        if self._plan.is_joined or event == "sent" and asks > is_reply:
            return self._ask("send", line) == ["1"]
        return self._tell("log", line)

    def _arrive(self, kind, sender, receiver, message):
        with self._lock:
            # Another sender's thread could overtake this one, so an ordered link has its own queue.
            held = self._held[kind, self._find(receiver), self._is_ordered and self._find(sender)]
            for time in self._take_fate(kind, sender, receiver):
                held.append((max(time, held[-1][0]) if self._is_ordered and held else time, message))
            now = self._read(0) if self._read_server(receiver, _REACHABLE) else -1
            due = [each for time, each in held if time <= now]
            held[:] = [each for each in held if each[0] > now]
            return due

    def _take_fate(self, kind, sender, receiver):
        """When each copy of the link's next message is due."""
        link = self._find(sender) * len(self.servers) + self._find(receiver)
        self._use("network")
        first = 1 + 3 * len(self.servers) + 6 * link + 2 * (self._turns[link] % 3)
        self._turns[link] += 1
        delays = [int(delay) for delay in self._state[first : first + 2] if delay != "-1"]
        return [self._read(0) + (0 if self._is_ordered and kind == "calls" else delay) for delay in delays]

    def _read(self, position):
        state = self._state
        return int(state[position]) if state else 0

    def _read_server(self, server, field):
        return self._read(1 + 3 * self._find(server) + field)

    def _find(self, server):
        name = str(getattr(server, "server", server))
        if name not in self._places:
            raise ValueError(f"{name} is not among the servers of this run, {self.servers}. See the option `names`.")
        return self._places[name]

    def _use(self, part):
        if part not in self._used:
            self._used.add(part)
            self._tell("used", part)

    def _tell(self, word, *fields):
        with self._lock:
            self._tell_time(word)
            return not self._is_over and self._plan.tell(word, self.seed, *fields)

    def _tell_time(self, word):
        if self._is_over or word not in ("log", "send", "answered", "error"):
            return
        seconds = time.time() if self._needs_loop is None else _FIRST_DATE + self._needs_loop.now
        if (now := int(seconds * 1000)) != self._told_time:
            self._told_time = now
            self._plan.tell("at", self.seed, now)

    def _ask(self, word, *fields, results=1):
        with self._lock:
            self._tell_time(word)
            reply = [] if self._is_over else self._plan.ask(word, self.seed, *fields)
            self._state = reply[results:]
            return reply[:results]


class _Trace:
    """The calls of raft_trace.WireTrace. Each returns False if its line is left out: drop the message then."""

    def __init__(self, run):
        self._run, self._lives = run, collections.Counter()

    def sent(self, server, message):
        """Logs a message. Call it before the message leaves."""
        return self._log(server, "sent", lambda: _message(message))

    def received(self, server, message):
        """Logs a message. Call it before the Raft gets the message."""
        return self._log(server, "received", lambda: _message(message))

    def applied(self, server, index, command):
        """Logs that the state machine gets the command of the entry at this index."""
        return self._log(server, "applied", lambda: _plain({"index": index, "command": command}, ("applied",)))

    def digest(self, server, index, digest):
        """Logs a digest of the state machine after this index. Equal states need equal digests."""
        return self._log(server, "applied", lambda: _plain({"index": index, "stateDigest": digest}, ("applied",)))

    def stored(self, server, change):
        """Logs what a write has made durable. Call it after the flush, and before the Raft hears of it."""
        return self._log(server, "stored", lambda: _plain(change, ("stored",)))

    def life(self, server):
        """The current incarnation of a server."""
        return Life(server, self._lives[str(server)])

    def restarted(self, server):
        """Ends the incarnation of a server, and returns its next one."""
        server = getattr(server, "server", server)
        with self._run._lock:
            self._lives[str(server)] += 1
            self._log(server, "restarted", lambda: True)
            return self.life(server)

    def _log(self, server, event, encode):
        name, life = server if isinstance(server, Life) else (server, None)
        with self._run._lock:
            if life not in (None, self._lives[str(name)]):
                return False
            try:
                line = _json_line({"server": _plain(name), event: encode()})
            except _NotWhole as error:
                # The Raft may catch it.
                self._run.report(error, name)
                raise
            return self._run._log(name, event, line[:-1].decode())


class _Plan:
    """The lines to the plan. After its exit, each reply is empty."""

    alive = weakref.WeakSet()

    def __init__(self, replies, lines, is_joined=False):
        self.lock, self.is_joined, self._replies, self._lines = threading.RLock(), is_joined, replies, lines
        _Plan.alive.add(self)

    @staticmethod
    def leave_all():
        """A forked worker would keep the plan's input open, and could write the buffered lines again."""
        for plan in _Plan.alive:
            with open(os.devnull, "r+b") as nothing:
                os.dup2(nothing.fileno(), plan._lines.fileno())
                os.dup2(nothing.fileno(), plan._replies.fileno())
        _Plan.alive.clear()

    def tell(self, *fields):
        with self.lock, contextlib.suppress(OSError, ValueError):
            self._lines.write("\t".join(map(str, fields)).encode() + b"\n")
            return not self.is_joined or self.flush()
        return False

    def flush(self):
        with self.lock, contextlib.suppress(OSError, ValueError):
            self._lines.flush()
            return True
        return False

    def ask(self, *fields):
        with self.lock, contextlib.suppress(OSError):
            reply = self.tell(*fields) and self.flush() and self._replies.readline().decode().rstrip("\n")
            return reply.split("\t") if reply else []
        return []

    def report(self, error):
        """For an error whose run is unknown."""
        for text in _stop_or_describe(error):
            self.tell("error", 0, text)
            self.flush()

    def close(self):
        _Plan.alive.discard(self)
        with self.lock, contextlib.suppress(OSError):
            self._lines.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_Plan.leave_all)


class _Waves:
    """Plays runs, takes the uncaught errors of all threads, and ends a run that the plan has given up on."""

    def __init__(self, plan, errors, clock):
        self._clock = clock
        self._plan, self._report, self._has_exited = plan, b"", False
        self._is_playing, self._changed = False, threading.Condition()
        self._hook, threading.excepthook = threading.excepthook, lambda ended: plan.report(ended.exc_value)
        self._watcher = threading.Thread(target=self._watch, args=[errors], daemon=True)
        self._watcher.start()

    def play(self, play, runs):
        # A test may need the main thread, as for signals. There, only a signal can end a step that blocks.
        if len(runs) == 1 and threading.current_thread() is threading.main_thread() and hasattr(signal, "pthread_kill"):
            return self._play_here(play, runs[0])
        for run in runs:
            threading.Thread(target=self._play_apart, args=[play, run], daemon=True).start()
        with self._changed:
            self._changed.wait_for(lambda: self._has_exited or all(run._is_over for run in runs))

    def end(self):
        self._plan.close()
        threading.excepthook = self._hook
        self._watcher.join()
        return self._report.decode()

    def _play_apart(self, play, run):
        try:
            run._play(play, self._clock)
        except BaseException as error:
            run.report(error)
        with self._changed:
            self._changed.notify_all()

    def _play_here(self, play, run):
        def interrupt(*_):
            if self._is_playing:
                raise _Blocked

        handler = signal.signal(signal.SIGURG, interrupt)
        try:
            self._is_playing = True
            run._play(play, self._clock)
        except _Blocked:
            pass
        finally:
            self._is_playing = False
            signal.signal(signal.SIGURG, handler or signal.SIG_DFL)

    def _watch(self, errors):
        self._report = errors.read()
        with self._changed:
            self._has_exited = True
            self._changed.notify_all()
            # The test's own clean-up may block again.
            while self._is_playing:
                signal.pthread_kill(threading.main_thread().ident, signal.SIGURG)
                self._changed.wait(0.5)


class _Abandoned(BaseException):
    """Ends a run in virtual time. The plan knows why."""


class _VirtualLoop(asyncio.SelectorEventLoop):
    """Whenever nothing else can run, its time jumps to the next timer."""

    def __init__(self, run):
        self.now, self._run, self._threads = 0.0, run, threading.active_count()
        self._step, self._step_began, self._turns = 0, 0.0, 0
        self._own_thread = threading.current_thread()
        selector = selectors.DefaultSelector()
        self._select, selector.select = selector.select, self._jump
        super().__init__(selector)
        self._own_sockets = len(selector.get_map())

    def time(self):
        return self.now

    def run_in_executor(self, executor, function, *given):
        """A thread would end at a time that no seed fixes. So the loop makes the call itself."""
        future = self.create_future()

        def call():
            try:
                result = function(*given)
            except Exception as error:
                future.cancelled() or future.set_exception(error)
            else:
                future.cancelled() or future.set_result(result)

        self.call_later(_LONGEST_CALL_OF_THREAD * random.random(), call)
        return future

    def call_soon_threadsafe(self, *given, **named):
        """The count of the threads does not show one that is older than the run."""
        if (thread := threading.current_thread()) is not self._own_thread:
            self._run._tell("real", f"the thread {thread.name}", '""')
        return super().call_soon_threadsafe(*given, **named)

    def _jump(self, timeout):
        if self._step != self._run._steps:
            self._step, self._step_began, self._turns = self._run._steps, self.now, 0
        self._turns += 1
        if len(self._selector.get_map()) > self._own_sockets:
            self._abandon("real", "a socket or another process", '""')
        if threading.active_count() > self._threads:
            self._abandon("real", f"the thread {threading.enumerate()[-1].name}", '""')
        if self._turns > _BLOCKED_TURNS and self.now - self._step_began > _BLOCKED_SECONDS:
            self._abandon("blocked")
        if timeout is None:
            return self._select(None)
        # A task that spins on `sleep(0)` must let the time pass.
        self.now += timeout or (_SPIN_SECONDS if self._turns > _BLOCKED_TURNS // 100 else 0)
        return []

    def _abandon(self, *fields):
        """The loop still runs afterwards, to cancel its tasks. One of them may block again."""
        self._run._tell(*fields)
        self._own_sockets = self._threads = sys.maxsize
        self._step_began, self._turns = self.now, 0
        raise _Abandoned


class _VirtualTime(contextlib.ExitStack):
    """The clocks and the chance of this process, for one run after the other."""

    def __enter__(self):
        self._loop = self._real_call = None
        self.callback(random.setstate, random.getstate())
        real_seed, replacements = random.Random.seed, {}
        for name, first in [("monotonic", 0), ("perf_counter", 0), ("time", _FIRST_DATE)]:
            replacements[getattr(time, name)] = lambda first=first: first + self._loop.now
            replacements[getattr(time, f"{name}_ns")] = lambda first=first: int(first * 10**9) + int(self._loop.now * 1e9)
        self._watch_calls({id(real) for real in [*replacements, time.sleep]})
        replacements[os.urandom] = random.randbytes
        replacements = {id(real): self._choose(real, virtual) for real, virtual in replacements.items()}
        # A module may have its own name for a function, as after `from time import monotonic`.
        for name, module in list(sys.modules.items()):
            if name in ("time", "os", "random") or name.partition(".")[0] not in sys.stdlib_module_names:
                for key, value in list(getattr(module, "__dict__", {}).items()):
                    if id(value) in replacements:
                        self._replace(module, key, replacements[id(value)])

        def seed(generator, a=None, version=2):
            is_drawn = a is None and not _is_called_by_library()
            real_seed(generator, random.getrandbits(64) if is_drawn else a, version)

        self._replace(random.Random, "seed", self._choose(real_seed, seed))
        return self

    def play(self, run, play):
        random.seed(run._chance)
        self._thread, self._loop = threading.current_thread(), _VirtualLoop(run)
        run._needs_loop = self._loop
        self._tell_real_call()
        try:
            if inspect.isawaitable(playing := play(run)):
                _run_tasks(playing, run, lambda: self._loop)
        except _Abandoned:
            pass
        finally:
            self._loop.close()
            self._loop = None

    def _watch_calls(self, clocks):
        """Finds a call of a clock that cannot be replaced. It looks once at each place in the code."""
        monitoring = sys.monitoring

        def look(code, offset, function, _):
            if self._loop is None or threading.current_thread() is not self._thread:
                return monitoring.DISABLE
            is_builtin = type(function) is type(time.sleep)
            if is_builtin and (id(function) in clocks or function.__qualname__ in ("datetime.now", "datetime.utcnow")):
                frame = sys._getframe(1)
                is_of_python = frame.f_globals.get("__name__", "").partition(".")[0] in sys.stdlib_module_names
                if self._real_call is None and not is_of_python:
                    self._real_call = f"    at {code.co_filename}:{frame.f_lineno}"
                    self._tell_real_call()
            return monitoring.DISABLE

        monitoring.use_tool_id(_MONITOR, "raft_chaos")
        self.callback(monitoring.free_tool_id, _MONITOR)
        monitoring.register_callback(_MONITOR, monitoring.events.CALL, look)
        monitoring.set_events(_MONITOR, monitoring.events.CALL)
        monitoring.restart_events()

    def _tell_real_call(self):
        """The plan names it if the run makes no progress."""
        if self._real_call is not None:
            self._loop._run._tell("real", "clock", json.dumps(self._real_call))

    def _choose(self, real, virtual):
        """Other threads, such as those of a test runner, keep the real function."""
        is_virtual = lambda: self._loop is not None and threading.current_thread() is self._thread
        return lambda *given, **named: (virtual if is_virtual() else real)(*given, **named)

    def _replace(self, owner, name, value):
        self.callback(setattr, owner, name, getattr(owner, name))
        setattr(owner, name, value)


def _is_called_by_library():
    """tempfile makes its generator in the first run alone, so that must not draw from the run's chance."""
    names = (frame.f_globals.get("__name__", "") for frame, _ in traceback.walk_stack(sys._getframe()))
    return next((name for name in names if name not in (__name__, "random")), "") in sys.stdlib_module_names


def _run_tasks(playing, run, loop_factory=None):
    def note_failure(task):
        """Somebody may still await the task. So its error counts only at the end, and a note marks its place."""
        failed.append(task)
        server, error = _find_server(task), task._exception
        if server is not None and not any(isinstance(each, WriteFailed) for each in _split(error)):
            run.note(server, f"a task has ended with {error!r}")

    async def finish():
        _watch_tasks(asyncio.get_running_loop(), run.report, note_failure)
        await playing

    failed = []
    asyncio.run(finish(), loop_factory=loop_factory)
    for task in failed:
        _report_unseen(task, run.report)


def _watch_tasks(loop, report, on_failure):
    """asyncio itself reports the error of a task only when it frees the task, and never after a `cancel`."""

    def note_end(task):
        if task._exception is not None:
            on_failure(task)
            if all(isinstance(each, WriteFailed) for each in _split(task._exception)):
                report(task._exception)

    class Task(asyncio.Task):
        def cancel(self, *given, **named):
            _report_unseen(self, report)
            return super().cancel(*given, **named)

    def create_task(loop, coroutine, **named):
        task = Task(coroutine, loop=loop, **named)
        task.add_done_callback(note_end)
        return task

    loop.set_task_factory(create_task)
    loop.set_exception_handler(lambda _, context: "exception" in context and report(context["exception"]))


def _find_server(task):
    servers = task.get_context().get(_ACTED_FOR, ())
    return next(iter(servers)) if len(servers) == 1 else None


def _report_unseen(task, report):
    if task._log_traceback:
        report(task.exception(), _find_server(task))


def _require_plain(result, other):
    if inspect.isawaitable(result):
        raise TypeError(f"This function returns something to await. Write `await run.{other}(...)`.")
    return result


def _settle(future, result):
    with contextlib.suppress(concurrent.futures.InvalidStateError):
        future.set_result(result)


def _split(error, outer=()):
    """The errors in this one. A WriteFailed stands for each error that only wraps it."""
    if isinstance(error, WriteFailed) or any(error is each for each in outer):
        return [error]
    if isinstance(error, BaseExceptionGroup):
        return [part for member in error.exceptions for part in _split(member, (*outer, error))]
    cause = error.__cause__ or (error.__context__ if _replaces_its_context(error) else None)
    parts = [] if cause is None else _split(cause, (*outer, error))
    return parts if any(isinstance(each, WriteFailed) for each in parts) else [error]


def _replaces_its_context(error):
    """Whether the `except` that has caught an error raises this one on purpose. Its bugs have a context too."""
    caught, last = error.__context__ and error.__context__.__traceback__, error.__traceback__
    if caught is None or last is None or isinstance(error, AssertionError):
        return False
    while last.tb_next is not None:
        last = last.tb_next
    return last.tb_frame is caught.tb_frame and dis.opname[last.tb_frame.f_code.co_code[last.tb_lasti]] == "RAISE_VARARGS"


def _stop_or_describe(error):
    """Stops the server of each failed write in an error, and gives the JSON of each other error in it."""
    texts = []
    for each in [] if error is None else _split(error):
        if isinstance(each, WriteFailed):
            each._run._ask("crash", each._run._find(each.server))
        else:
            # The plan names the cause by the first line.
            title = f"{type(each).__name__}: {each}".partition("\n")[0].removesuffix(": ")
            texts.append(json.dumps(f"{title}\n{''.join(traceback.format_exception(each))}"))
    return texts


def _say(text):
    """Prints a line at once. pytest would keep it until the end of the test."""
    frames = (frame for frame, _ in traceback.walk_stack(sys._getframe()))
    item = next((it.f_locals.get("pyfuncitem") for it in frames if it.f_code.co_name == "pytest_pyfunc_call"), None)
    capture = item and item.config.pluginmanager.getplugin("capturemanager")
    with capture.global_and_fixture_disabled() if capture else contextlib.nullcontext():
        print(text, file=sys.__stderr__, flush=True)


def _to_json(value):
    return os.fspath(value) if isinstance(value, os.PathLike) else value.decode() if isinstance(value, bytes) else list(value)


def _find_lockstep():
    folders = [pathlib.Path.cwd(), *pathlib.Path.cwd().parents]
    names = ["lockstep.mjs", ".github/lockstep/lockstep.mjs", "node_modules/lockstep-raft/dist/lockstep.mjs"]
    found = (folder / name for folder in folders for name in names if (folder / name).is_file())
    program = os.environ.get("LOCKSTEP") or next(found, None)
    if program is None:
        raise RuntimeError("lockstep.mjs was not found. Put it into your repository, or set LOCKSTEP to its path.")
    return str(program)
