/** Each place of docs/chaos.md in which a Raft in Python can have an error, under each runner. */
import { BLOCKED, type ErrorRow, ONLY_STOPS } from "./row.ts";

const OPENING = `
import asyncio, concurrent.futures, multiprocessing, subprocess, sys, threading, unittest
from raft_chaos import chaos_test

def crash():
    raise RuntimeError("the planted bug")

async def crash_later():
    crash()

def finish(run):
    for _ in run.steps(): pass
`;

const IN_THREAD = `def play(run):
    thread = threading.Thread(target=crash)
    thread.start(), thread.join(), finish(run)`;

const PLACES = {
  "the test's own step": "def play(run):\n    next(run.steps()), crash()",
  "a thread": IN_THREAD,
  "a called server": `def play(run):
    for _ in run.steps(): run.call("n1", "n2", crash, lambda: None)`,
  "a called server of asyncio": `async def play(run):
    for _ in run.steps(): await run.call_async("n1", "n2", crash_later, lambda: asyncio.sleep(0))`,
  "an executor, reported": `def play(run):
    run.report(concurrent.futures.ThreadPoolExecutor().submit(crash).exception()), finish(run)`,
  "a task that the test keeps": `async def play(run):
    play.task = asyncio.create_task(crash_later())
    await asyncio.sleep(0), finish(run)`,
  "a task that is later cancelled and gathered": `async def play(run):
    task = asyncio.create_task(crash_later())
    await asyncio.sleep(0), task.cancel(), await asyncio.gather(task, return_exceptions=True), finish(run)`,
  "a callback of the event loop": `async def play(run):
    asyncio.get_running_loop().call_soon(crash)
    await asyncio.sleep(0), finish(run)`,
};

const RUNNERS = {
  pytest: ["def test_it():\n    CALL", "python3 -m pytest -q test_it.py"],
  unittest: [
    "class It(unittest.TestCase):\n    def test(self): CALL",
    "python3 -m unittest test_it",
  ],
  "no runner": ["CALL", "python3 test_it.py"],
} as const;

function toRow(name: string, play: string, runner: keyof typeof RUNNERS, options = ""): ErrorRow {
  const [test, command] = RUNNERS[runner];
  const call = test.replace("CALL", `chaos_test(play, ordered=False${options})`);
  const files = { "test_it.py": [OPENING, play, call, ""].join("\n\n") };
  return { name: `Python, ${runner}: ${name}`, files, commands: [command] };
}

const WRONG_CALL = `async def play(run):
    for _ in run.steps(): run.call("n1", "n2", crash_later, lambda: None)`;

const TASK_IN_PROCESS = `async def crash(): raise RuntimeError("the planted bug")
async def main():
    raft_chaos.join(sys.argv[1])
    task = asyncio.create_task(crash())
    while not task.done(): await asyncio.sleep(0)
    await asyncio.sleep(0), await asyncio.sleep(0.02)
asyncio.run(main())`;

const BLOCKS = `def play(run):
    for step in run.steps():
        if step.server == "n2": threading.Event().wait()`;

/** The first process ends only when the plan has stopped the run for it. */
const inProcess = (code: string) => `def play(run):
    for step in run.steps():
        if step[:2] == ("start", "n1"):
            code = """import asyncio, raft_chaos, sys\n${code}"""
            subprocess.run([sys.executable, "-c", code, run.address("n1")])`;

/** `handler` gets each failed write as `error`. */
const afterFailedWrite = (handler: string) => `def play(run):
    for step in run.steps():
        try:
            try: step.kind == "wait" and run.before_write("n1")
            except OSError as error:
                print("a write has failed")
                ${handler}
        except Exception as caught: run.report(caught)`;

const WITH_FAILED_WRITE = {
  "the handler of a failed write": "crash()",
  "an assertion in the handler of a failed write": 'assert False, "the planted bug"',
  "a group with a failed write":
    'raise ExceptionGroup("tasks", [error, RuntimeError("the planted bug")])',
};

const WRAPPED_WRITES = {
  "in a group": 'raise ExceptionGroup("tasks", [ExceptionGroup("inner", [error])])',
  "as a cause": 'raise RuntimeError("no room") from error',
};

const FAILED_FUTURE = `def play(run):
    failed = concurrent.futures.ThreadPoolExecutor().submit(crash)
    for _ in run.steps(): assert run.call("n1", "n2", lambda: failed, lambda: None) is None`;

const FORKS = `pool = concurrent.futures.ProcessPoolExecutor(1, multiprocessing.get_context("fork"))
def play(run):
    run.report(pool.submit(crash).exception(), "n1"), finish(run)`;

export const PYTHON: readonly ErrorRow[] = [
  ...Object.entries(PLACES).flatMap(([place, play]) => [
    toRow(place, play, "pytest"),
    toRow(place, play, "unittest"),
  ]),
  toRow("a thread", IN_THREAD, "no runner"),
  ...Object.entries(WITH_FAILED_WRITE).map(([place, handler]) =>
    toRow(place, afterFailedWrite(handler), "no runner"),
  ),
  ...Object.entries(WRAPPED_WRITES).map(([place, handler]) => ({
    ...toRow(`no Raft, and a failed write ${place}`, afterFailedWrite(handler), "no runner"),
    says: ONLY_STOPS,
  })),
  toRow("the future of a called server", FAILED_FUTURE, "no runner"),
  toRow("a forked worker that outlives the runs", FORKS, "no runner"),
  { ...toRow("an exit with 0", "def play(run): sys.exit(0)", "no runner"), says: /SystemExit: 0/ },
  {
    ...toRow("an async call without await", WRONG_CALL, "no runner"),
    says: /Write `await run.call_async/,
  },
  toRow("a task of a process", inProcess(TASK_IN_PROCESS), "no runner"),
  {
    ...toRow("a thread, with two runs together", IN_THREAD, "pytest", ", together=2"),
    env: { LOCKSTEP_SEEDS: "1-2" },
  },
  { ...toRow("a step that blocks", BLOCKS, "pytest"), ...BLOCKED },
  {
    ...toRow("a step that blocks, with two runs together", BLOCKS, "pytest", ", together=2"),
    ...BLOCKED,
    env: { ...BLOCKED.env, LOCKSTEP_SEEDS: "1-2" },
  },
  {
    ...toRow(
      "a process that ends by itself",
      inProcess("raft_chaos.join(sys.argv[1])"),
      "no runner",
    ),
    says: /n1 had an error.*The process has ended before its step "stop"/s,
  },
];
