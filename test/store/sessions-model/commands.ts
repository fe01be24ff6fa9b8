/** The commands of a model-based test. Each is taken by Sessions.tla and by sessions.ts. */
import * as fc from "fast-check";
import { expect } from "vitest";
import { KEPT_CHARACTERS, MAX_ANSWERED_CHARACTERS } from "../../../src/store/answered-keys.ts";
import { FORGOTTEN, LongValue } from "../../../src/store/kept-answers.ts";
import { MAX_UNDER_WAY, type Sessions } from "../../../src/store/sessions.ts";
import type { Value } from "../../../src/tla/engine/values.ts";
import { Account, toArrays } from "./account.ts";

const MAX_SESSIONS = 2;
const MAX_COMMANDS = 39;

/** So little that sessions are packed and unpacked all the time. */
const HEAP_BYTES = 250;

/** Two answers with this text fit. With the third, `limitAnswers` drops all but one. */
const LONG_TEXT = new LongValue("x".repeat(MAX_ANSWERED_CHARACTERS * 0.4));

const hasLongAnswer = (amount: number) => amount > 1;

/** A session of `Listed` in Account.tla. */
type Row = [id: number, lowest: number, kept: [number: number, results: number[]][]];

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
  /** The results whose answers have the long text. No two writes have the same result. */
  readonly long: Set<number>;
}

interface Real {
  sessions: Sessions<{ readonly balance: number; readonly value: LongValue | null }>;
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
    return { balance: real.balance, value: hasLongAnswer(amount) ? LONG_TEXT : null };
  };
  const answer = real.sessions.use(id, null)?.runOnce(number, lowest, deposit) ?? "noSession";
  const isError = typeof answer === "string";
  real.note(isError ? answer : real.balance === balanceBefore ? "repeated" : "executed");

  const results = Account.ResultsToSend(before, model.machine, entry);
  expect(isError ? [] : [answer.balance]).toEqual(toArrays(results));

  if (real.balance === balanceBefore) return;
  if (hasLongAnswer(amount)) model.long.add(real.balance);
  real.sessions.limitAnswers();
  dropOldestResults(model);
}

/** The module may drop any result. Ours drops the oldest, once all together are too long. */
function dropOldestResults(model: Model): void {
  const [, rows] = toArrays(Account.Listed(model.machine)) as [number, Row[]];
  const oldestFirst = rows
    .toSorted(([one], [other]) => model.used.indexOf(one) - model.used.indexOf(other))
    .flatMap(([id, , kept]) =>
      kept.map(([number, results]) => {
        const isLong = results.some((result) => model.long.has(result));
        return { id, number, length: isLong ? LONG_TEXT.length : 0 };
      }),
    );
  let characters = oldestFirst.reduce((sum, { length }) => sum + length, 0);
  if (characters <= MAX_ANSWERED_CHARACTERS) return;

  for (const { id, number, length } of oldestFirst) {
    model.machine = Account.AfterDropping(model.machine, id, number);
    characters -= length;
    if (characters <= KEPT_CHARACTERS) return;
  }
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

const retry = fc.nat(3).map((age) =>
  nameCommand(
    `Retry(write of age ${age})`,
    ({ sent }) => age < sent.length,
    (model, real) => write(model, real, model.sent[age] as Deposit),
  ),
);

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
  { weight: 4, arbitrary: retry },
  { weight: 1, arbitrary: fc.constant(restoreSnapshot) },
);

/** That this class of sessions does what the module does. `note` gets the outcome of each write. */
export function describeAgreement(Tested: typeof Sessions, note: Real["note"] = () => {}) {
  const commands = fc.commands([anyCommand], { maxCommands: MAX_COMMANDS, size: "max" });
  return fc.property(commands, (drawn) => {
    const model: Model = {
      machine: Account.Start(),
      index: 0,
      opened: [],
      used: [],
      sent: [],
      long: new Set(),
    };
    const real: Real = { sessions: new Tested(MAX_SESSIONS, HEAP_BYTES), balance: 0, note };
    fc.modelRun(() => ({ model, real }), drawn);
  });
}
