/** A program that fills all sessions of a state machine, and copies it by a snapshot. Run it with a small heap. */
import { type AnyStateMachine, KeyValueMachine, SessionMachine } from "../../src/index.ts";
import { restoreTo, snapshotOf } from "../../src/server/host/machine-calls.ts";
import { encodeSessionCommand } from "../../src/server/session-commands.ts";

const isStore = process.argv[2] === "store";
const context = { time: 0, isReplayed: false };
const secret = "s";

/** A flat text of its own, as one from the network is. */
const makeAnswer = (name: string): string => JSON.parse(JSON.stringify(name.padEnd(250, "語")));

function makeMachine(): AnyStateMachine {
  if (isStore) return new KeyValueMachine();
  return new SessionMachine({
    apply: makeAnswer,
    query: () => "",
    snapshot: () => [],
    restore() {},
  });
}

function writeOpening(): string {
  return (isStore ? JSON.stringify : encodeSessionCommand)({ type: "register", secret });
}

function writeCommand(session: number, sequence: number): string {
  const numbered = { session, secret, sequence, lowestUnanswered: 1 };
  const command = `${session}.${sequence}`;
  if (!isStore) return encodeSessionCommand({ type: "numbered", ...numbered, command });
  const operation = { type: "put", key: "k", value: makeAnswer(command) };
  return JSON.stringify({ ...numbered, operation });
}

const machine = makeMachine();
for (let session = 1; session <= 1000; session++) {
  machine.apply(writeOpening(), session, false, context);
  for (let sequence = 1; sequence <= 100; sequence++)
    machine.apply(writeCommand(session, sequence), 0, false, context);
}

const stored = Array.from(await snapshotOf(machine, 7), (piece) => Buffer.from(piece));
async function* pieces(): AsyncGenerator<Buffer> {
  yield* stored;
}
const bytes = stored.reduce((sum, { length }) => sum + length, 0);
const copy = makeMachine();
await restoreTo(copy, { bytes, encoding: "utf8", pieces }, 7);
console.log(copy.apply(writeCommand(1, 2), 0, true, context));
