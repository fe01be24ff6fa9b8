/** What the answers of Maelstrom's `lin-kv` mean for linearizability. */
import { expect, test } from "vitest";
import type { OperationType } from "../../../src/fuzz/maelstrom/answers.ts";
import { checkAnswers } from "../../../src/fuzz/maelstrom/checkers.ts";
import { Clients } from "../../../src/fuzz/maelstrom/clients.ts";
import type { Envelope } from "../../../src/fuzz/maelstrom/nodes.ts";
import { Random } from "../../../src/support/random.ts";

const error = (code: number) => ({ type: "error", code });
const read = (value: unknown) => ["read", { type: "read_ok", value }] as const;
const WRITTEN = ["write", { type: "write_ok" }] as const;

/** The writes have the values 0, 1 and so on. A cas expects the last value that a client saw. */
test.each([
  [
    "a missing key",
    "holds",
    [["read", error(20)], read(null), ["cas", error(20)], WRITTEN, read(0)],
  ],
  ["a written key is missing", "violated", [WRITTEN, ["read", error(20)]]],
  ["an old value", "violated", [WRITTEN, WRITTEN, read(0)]],
  ["a value as a text", "violated", [WRITTEN, read("0")]],
  ["a write runs after a definite error", "violated", [["write", error(11)], read(0)]],
  ["a write runs after an indefinite error", "holds", [["write", error(13)], read(0)]],
  ["a write runs late after a timeout", "holds", [["write", error(0)], WRITTEN, read(1), read(0)]],
  ["a write runs after an author's own error", "holds", [["write", error(1000)], read(0)]],
  ["a cas runs", "holds", [WRITTEN, ["cas", { type: "cas_ok" }], read(1)]],
  ["a cas runs on a missing key", "violated", [["cas", { type: "cas_ok" }]]],
  ["a cas fails without a reason", "violated", [WRITTEN, ["cas", error(22)]]],
  [
    "a cas fails by a write without an answer",
    "holds",
    [WRITTEN, ["write"], ["cas", error(22)], read(1)],
  ],
  ["a cas fails before that write", "violated", [WRITTEN, ["cas", error(22)], ["write"]]],
  ["only writes are served", "undecided", [["read"], ["read", error(11)], WRITTEN]],
  ["nothing is served", "undecided", [["write", error(11)], ["read"]]],
] as const)("%s: %s", (_name, verdict, steps) => {
  const { clients, ask } = onKeyZero();
  for (const [type, answer] of steps) ask(type, answer);
  const history = clients.history.filter(({ operation }) => operation.key === "0");
  expect(checkAnswers(history).verdict).toBe(verdict);
});

/** Clients that have written their first key. All further requests are for key 0. */
function onKeyZero() {
  const sent: Envelope[] = [];
  const random = Object.assign(new Random(1), {
    pick: <Item>(items: readonly Item[]) => items[0] as Item,
  });
  const clients = new Clients(random, (envelope) => sent.push(envelope));
  const ask = (type: OperationType, answer?: object) => {
    clients.ask("n0", type);
    const { src, body } = sent.at(-1) as Envelope;
    return (
      answer &&
      clients.answer({ src: "n0", dest: src, body: { in_reply_to: body.msg_id, ...answer } })
    );
  };
  ask(...WRITTEN);
  return { clients, ask, sent };
}

test("each client counts from 1, and has one request at a time", () => {
  const { ask, sent } = onKeyZero();
  ask("read");
  for (let count = 0; count < 5; count++) ask(...WRITTEN);
  expect(sent.map(({ src, body }) => `${src}#${body.msg_id}`).join(" ")).toBe(
    "c1#1 c2#1 c3#1 c4#1 c5#1 c1#2 c3#2",
  );
});

test("a fault is reported in Maelstrom's words", () => {
  const { clients, ask } = onKeyZero();
  ask(...WRITTEN);
  ask("cas", error(22));
  expect(checkAnswers(clients.history).explanation).toBe(
    "key 0: c3 sent a cas from 0 to 1, and got the error that the key has another value or none. After the earlier answers the key held 0",
  );
});

test("a read_ok needs its value, and an answer that Maelstrom would not count gets a note", () => {
  const { clients, ask } = onKeyZero();
  expect(ask("read", { type: "read_ok" })).toContain('needs "value"');
  expect(ask("write", { type: "write_ok", leader: "n0" })).toBeNull();
  expect(ask("write", { type: "write_ok", in_reply_to: null })).toBeNull();
  expect(clients.notes).toEqual([
    expect.stringContaining("leader"),
    expect.stringContaining("in_reply_to"),
  ]);
});
