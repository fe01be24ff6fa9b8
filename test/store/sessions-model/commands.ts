/** The commands of a model-based test. Each is taken by Sessions.tla and by sessions.ts. */
import * as fc from "fast-check";
import { expect } from "vitest";
import { FORGOTTEN } from "../../../src/store/kept-answers.ts";
import { MAX_UNDER_WAY, type Sessions } from "../../../src/store/sessions.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { Account, toArrays } from "./account.ts";

const MAX_SESSIONS = 2;
const MAX_COMMANDS = 39;

/** So little that sessions are packed and unpacked all the time. */
const HEAP_BYTES = 250;

interface Deposit {
  readonly id: number;
  readonly number: number;
  readonly lowest: number;
  readonly amount: number;
}

interface Model {
  machine: Value;
  /** The number of entries so far. */
  index: number;
  /** All sessions that were ever opened, the newest first. */
  readonly opened: number[];
  /** The module may end any session. Ours ends the first of these, the least recently used. */
  used: number[];
  /** The newest first. */
  readonly sent: Deposit[];
}

interface Real {
  sessions: Sessions<{ readonly balance: number }>;
  balance: number;
  /** Counts what has happened to the writes. */
  readonly note: (outcome: string) => void;
}

type Command = fc.Command<Model, Real>;

function nameCommand(name: string, check: Command["check"], act: Command["run"]): Command {
  const run = (model: Model, real: Real) => {
    model.index++;
    act(model, real);
    expect(listReal(real)).toEqual(toArrays(Account.Listed(model.machine)));
  };
  return { check, run, toString: () => name };
}

/** The same form as `Listed` of Account.tla. */
function listReal({ sessions, balance }: Real): unknown {
  const listed = sessions.list().toArray();
  const rows = listed
    .toSorted(([one], [other]) => one - other)
    .map(([id, , lowest, ...kept]) => [
      id,
      lowest,
      kept.map(([number, answer]) => [number, answer === FORGOTTEN ? [] : [answer.balance]]),
    ]);
  return [balance, rows];
}

function markUsed(model: Model, id: number): void {
  if (model.used.includes(id)) model.used = [...model.used.filter((each) => each !== id), id];
}

function write(model: Model, real: Real, { id, number, lowest, amount }: Deposit): void {
  const before = model.machine;
  const entry = Account.Deposit(id, number, lowest, amount);
  model.machine = Account.AfterWrite(before, entry);
  markUsed(model, id);

  const balanceBefore = real.balance;
  const deposit = () => {
    real.balance += amount;
    return { balance: real.balance };
  };
  const answer = real.sessions.use(id, null)?.runOnce(number, lowest, deposit) ?? "noSession";
  const isError = typeof answer === "string";
  real.note(isError ? answer : real.balance === balanceBefore ? "repeated" : "executed");

  const results = Account.ResultsToSend(before, model.machine, entry);
  expect(isError ? [] : [answer.balance]).toEqual(toArrays(results));
}

const open = nameCommand(
  "Open",
  () => true,
  (model, real) => {
    model.machine = Account.AfterOpening(model.machine, model.index);
    model.opened.unshift(model.index);
    model.used.push(model.index);
    for (const id of model.used.splice(0, model.used.length - MAX_SESSIONS))
      model.machine = Account.AfterExpiry(model.machine, id);
    real.sessions.open(model.index, null, null);
  },
);

const anyNumber = fc.oneof(
  { weight: 5, arbitrary: fc.integer({ min: 1, max: 5 }) },
  { weight: 1, arbitrary: fc.integer({ min: MAX_UNDER_WAY, max: MAX_UNDER_WAY + 3 }) },
);

/** `age` counts back from the newest session. */
const newWrite = fc
  .tuple(fc.nat(2), anyNumber, fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 3 }))
  .map(([age, number, lowest, amount]) =>
    nameCommand(
      `Write(session of age ${age}, number ${number}, lowest ${lowest}, amount ${amount})`,
      ({ opened }) => age < opened.length,
      (model, real) => {
        const deposit = { id: model.opened[age] as number, number, lowest, amount };
        model.sent.unshift(deposit);
        write(model, real, deposit);
      },
    ),
  );

function withEarlierWrite(name: string, act: typeof write): fc.Arbitrary<Command> {
  return fc.nat(3).map((age) =>
    nameCommand(
      `${name}(write of age ${age})`,
      ({ sent }) => age < sent.length,
      (model, real) => act(model, real, model.sent[age] as Deposit),
    ),
  );
}

/** `limitAnswers` does this to the oldest answers, once all together have millions of characters. */
function dropResult(model: Model, real: Real, { id, number }: Deposit): void {
  model.machine = Account.AfterDropping(model.machine, id, number);
  markUsed(model, id);
  const session = real.sessions.use(id, null);
  if (session === null) return;
  const [, ...kept] = session.list();
  if (kept.some(([each]) => each === number)) session.set(number, FORGOTTEN);
}

/** The module takes no step for it. */
const restoreSnapshot = nameCommand(
  "RestoreSnapshot",
  () => true,
  (_, real) => {
    const restored = real.sessions.makeEmpty();
    for (const each of real.sessions.list()) restored.add(each);
    real.sessions = restored;
  },
);

const anyCommand = fc.oneof(
  { weight: 2, arbitrary: fc.constant(open) },
  { weight: 6, arbitrary: newWrite },
  { weight: 4, arbitrary: withEarlierWrite("Retry", write) },
  { weight: 1, arbitrary: withEarlierWrite("DropResult", dropResult) },
  { weight: 1, arbitrary: fc.constant(restoreSnapshot) },
);

/** That this class of sessions does what the module does. `note` gets the outcome of each write. */
export function describeAgreement(Tested: typeof Sessions, note: Real["note"] = () => {}) {
  const commands = fc.commands([anyCommand], { maxCommands: MAX_COMMANDS, size: "max" });
  return fc.property(commands, (drawn) => {
    const model: Model = { machine: Account.Start(), index: 0, opened: [], used: [], sent: [] };
    const real: Real = { sessions: new Tested(MAX_SESSIONS, HEAP_BYTES), balance: 0, note };
    fc.modelRun(() => ({ model, real }), drawn);
  });
}
