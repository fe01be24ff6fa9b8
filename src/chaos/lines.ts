/** Answers the lines that are about one run. loggers/chaos-protocol.md describes each. */
import { shouldDropRejection } from "./plan/elections.ts";
import type { Server } from "./plan/server.ts";
import type { Run } from "./run.ts";
import { ClientMistake } from "./settings.ts";

/** Gives the fields before the state. */
type Question = (run: Run, fields: readonly string[]) => string | number;
type Notice = (run: Run, fields: readonly string[]) => void;

/** Each has a reply, which ends with the state. */
export const QUESTIONS: Readonly<Record<string, Question>> = {
  next(run) {
    const { kind = "end", server, command = "", member } = run.next() ?? {};
    return `${kind}\t${server?.number ?? ""}\t${command}\t${member?.number ?? ""}`;
  },
  send: (run, fields) => Number(run.log(fields.join("\t"), true)),
  reject: (run, [server]) =>
    Number(!shouldDropRejection(run.plan.cluster, findServer(run, server))),
  write: (run, [server, mayFail, mayWait]) =>
    run.plan.decideWrite(findServer(run, server), { fail: mayFail === "1", wait: mayWait === "1" }),
  crash(run, [server]) {
    run.plan.cluster.crash(findServer(run, server));
    return 1;
  },
  state: () => 1,
};

/** Real things that a run in virtual time may use without harm, as for a log or in its runner. */
const DOUBTS = new Map<string | undefined, string>([
  [
    "timer",
    "It has set a real timer. Call the global setTimeout when you need it, and keep no copy from before the test",
  ],
  [
    "clock",
    "It has used the machine's clock. Call time.time or time.monotonic by its name, and wait with asyncio.sleep",
  ],
  ["older", "It has written to a socket or a worker from before the test"],
]);

/** None has a reply. */
export const NOTICES: Readonly<Record<string, Notice>> = {
  log: (run, fields) => void run.log(fields.join("\t"), false),
  at(run, [milliseconds]) {
    if (run.recording) run.recording.time = Number(milliseconds);
  },
  answered: (run, fields) => run.answer(fields.join("\t")),
  error: (run, fields) => run.noteError(readError(fields), run.servers[Number(fields[1] || -1)]),
  real(run, [what, ...fields]) {
    const details = readError(fields);
    const doubt = DOUBTS.get(what);
    if (doubt === undefined) run.fail({ name: "TimeIsVirtual", text: `It uses ${what}`, details });
    else run.doubt ??= { text: doubt, details };
  },
  blocked(run) {
    run.fail({
      name: "StepEnds",
      text: `The run was blocked ${run.place}, while its virtual time went on`,
    });
  },
  used(run, [part]) {
    run.usesNetwork ||= part === "network";
    run.usesStorage ||= part === "storage";
  },
};

/** The text in a line `error`. It is kept even if its JSON is wrong, because no error may be lost. */
export function readError([text = ""]: readonly string[]): string {
  try {
    return String(JSON.parse(text));
  } catch {
    return text;
  }
}

/** @throws ClientMistake */
export function findServer(run: Run, number = ""): Server {
  const server = /^\d+$/.test(number) ? run.servers[Number(number)] : undefined;
  if (server !== undefined) return server;
  throw new ClientMistake(`"${number}" is no server of it. Write 0 to ${run.servers.length - 1}.`);
}

/** The reply to a question about a run. A mistake makes the run red, and gets the result 0. */
export function answerQuestion(run: Run, question: Question, fields: readonly string[]): string {
  return `${orFail(run, () => question(run, fields)) ?? 0}\t${run.plan.writeState()}`;
}

/** Undefined if the client has made a mistake, which makes the run red. */
export function orFail<Result>(run: Run, action: () => Result): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (!(error instanceof ClientMistake)) throw error;
    run.fail({ name: "CallsAreRight", text: error.message.replace(/\.$/, "") });
    return undefined;
  }
}
