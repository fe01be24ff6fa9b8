/** The run that trace-check/kernel/one-write.md follows: the real core elects s1, and commits one command. */
import * as core from "../../src/core/index.ts";
import { createRecorder, type TraceEvent, traceText, VARIABLES } from "../../src/trace/index.ts";

const SERVERS = ["s1", "s2", "s3"];

/** The run in two formats. s3 is cut off, so the majority is s1 and s2. */
export function recordOneWrite(): { readonly steps: string; readonly handlers: string } {
  const events: TraceEvent[] = [];
  const recorder = createRecorder({ servers: SERVERS, write: (event) => void events.push(event) });
  const create = (id: string) =>
    core.createServer({ id, servers: SERVERS, observer: recorder.observe, appendsNoOp: false });
  const [s1, s2] = [create("s1"), create("s2")];
  const lines: object[] = [{ format: "lockstep-raft-handlers", version: 1, servers: SERVERS }];

  /** Logs a call that has just returned, and delivers what it has sent. */
  const finishCall = (server: core.Server, received?: core.Message): void => {
    const sent = core.takeOutput(server).messages.filter(({ to }) => to !== "s3");
    lines.push({ server: server.id, received, sent, state: stateOf(server) });
    const other = server === s1 ? s2 : s1;
    for (const message of sent) {
      core.receive(other, message);
      finishCall(other, message);
    }
  };
  core.electionTimeout(s1);
  finishCall(s1);
  core.propose(s1, ["x=1"]);
  finishCall(s1);

  const implementation = { name: "one-write", version: "1" };
  return {
    steps: traceText({ servers: SERVERS, variables: VARIABLES, implementation }, events),
    handlers: lines.map((line) => `${JSON.stringify(line)}\n`).join(""),
  };
}

function stateOf({ currentTerm, votedFor, role, log, commitIndex }: core.Server): object {
  const entries = Array.from({ length: log.lastIndex }, (_, before) => log.entryAt(before + 1));
  return { currentTerm, votedFor, role, log: entries, commitIndex };
}
