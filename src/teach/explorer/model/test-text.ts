/** Exports an execution as a test of the implementation. */

import type { ServerId } from "../../../core/index.ts";
import { stateOf } from "../../../fuzz/replay/server-state.ts";
import { ACTION } from "../../../trace/protocol/index.ts";
import type { Frame } from "./frame.ts";
import type { Choice } from "./move.ts";
import type { Path } from "./path.ts";
import { stepsOf } from "./path.ts";
import { choiceOf } from "./recorded.ts";

/**
 * The text of a vitest file that takes the steps up to a position, and asserts the resulting state.
 */
export function testText(path: Path, position: number, servers: readonly ServerId[]): string {
  const steps = stepsOf(path, 1, position).map(({ event }) => choiceOf(event));
  const actions = new Set(steps.map(({ action }) => action));
  const imports = [...actions].filter((action) => action !== "Restart").map(functionName);
  const names = [
    "createServer",
    "type Message",
    ...imports,
    "restart",
    "type Server",
    "takeOutput",
  ];
  return `import { expect, test } from "vitest";
import { ${names.join(", ")} } from "lockstep-raft/core";

const servers = ${JSON.stringify(servers)};
const cluster = new Map<string, Server>(servers.map((id) => [id, createServer({ id, servers })]));
const seqs = new Map<string, number>();
const sent = new Map<string, Message>();

function server(id: string): Server {
  const found = cluster.get(id);
  if (found === undefined) throw new Error(\`no server \${id}\`);
  return found;
}

/** The message with the id that traces give it: sender, number of its step, number in the step. */
function message<T extends Message["type"]>(id: string, type: T): Extract<Message, { type: T }> {
  const found = sent.get(id);
  if (found?.type !== type) throw new Error(\`no \${type} \${id}\`);
  return found as Extract<Message, { type: T }>;
}

/** Ends a step: what it sent is now on its way. */
function took(id: string): void {
  const seq = (seqs.get(id) ?? 0) + 1;
  seqs.set(id, seq);
  takeOutput(server(id)).messages.forEach((each, i) => {
    each.id = \`\${id}:\${seq}:\${i + 1}\`;
    sent.set(each.id, each);
  });
}

function restarted(id: string): void {
  const { currentTerm, votedFor, log, snapshotData: data } = server(id);
  const snapshot = data === null ? null : { lastIncludedIndex: log.snapshotIndex, lastIncludedTerm: log.snapshotTerm, data };
  cluster.set(id, restart({ id, servers }, { currentTerm, votedFor, snapshot, log: log.slice(log.snapshotIndex + 1, log.lastIndex) }));
}

test("an execution from the explorer", () => {
${steps.map((step) => `  ${callOf(step)}`).join("\n")}

${expectations(path.at(position), servers)}
});
`;
}

function functionName(action: string): string {
  return action.charAt(0).toLowerCase() + action.slice(1);
}

function callOf({ server, action, command, index, round, slice, peer, received }: Choice): string {
  const end = `took("${server}");`;
  if (action === "Restart") return `restarted("${server}"); ${end}`;
  const emptySnapshot = '""';
  // The operands of the core's function for this action, as source text.
  const operands = [`server("${server}")`];
  if (received !== null) {
    operands.push(`message("${received}", "${ACTION[action].receives}")`);
  } else if (slice !== null) {
    operands.push(`"${slice.peer}"`, `${slice.prevLogIndex}`, `${slice.count}`);
  } else if (peer !== null) operands.push(`"${peer}"`);
  else if (command !== null) operands.push(JSON.stringify(command));
  else if (action === "AnswerRead") {
    const predicate = `(read) => read.round === ${round} && read.index === ${index}`;
    operands.push(`server("${server}").reads.find(${predicate})!`);
  } else if (action === "CompactLog") operands.push(`${index}`, emptySnapshot);
  else if (ACTION[action].parameters.includes("index")) operands.push(`${index}`);
  return `${functionName(action)}(${operands.join(", ")}); ${end}`;
}

const ASSERTED_VARIABLES = [
  "currentTerm",
  "votedFor",
  "role",
  "commitIndex",
  "lastApplied",
] as const;

function expectations(frame: Frame, servers: readonly ServerId[]): string {
  return servers
    .flatMap((server) => {
      const running = frame.cluster?.get(server);
      if (running === undefined) return [];
      const state = stateOf(running);
      const expected = Object.fromEntries(ASSERTED_VARIABLES.map((name) => [name, state[name]]));
      return [
        `  expect(server("${server}")).toMatchObject(${JSON.stringify(expected)});`,
        `  expect(server("${server}").log.slice(${state.snapshotIndex + 1}, ${running.log.lastIndex})).toEqual(${JSON.stringify(state.log)});`,
      ];
    })
    .join("\n");
}
