/** A structured logger wraps each line of a trace in an object of its own. */
import { expect, test } from "vitest";
import { committed, HEADER, leading } from "../handlers/lines.ts";
import { good, toText, voteTwice } from "../suite/traces.ts";
import { check } from "./outcome.ts";

const parse = (text: string): object[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

const TRACES = {
  handler: [
    [HEADER, ...committed],
    [HEADER, ...leading, { server: "n1", state: { commitIndex: 3 } }],
  ],
  wire: [parse(toText(good())), parse(toText(voteTwice()))],
};

const OWN_NAMES: Record<string, string> = {
  server: "node",
  sent: "out",
  received: "in",
};
const rename = (line: object) =>
  Object.fromEntries(Object.entries(line).map(([key, it]) => [OWN_NAMES[key] ?? key, it]));

const ENVELOPES: Record<string, (line: { server?: unknown }) => object> = {
  "one object": (record) => ({ level: "info", record }),
  "two objects": (raft) => ({ level: "info", fields: { target: "trace", raft } }),
  "an object beside the server": ({ server, ...data }) => ({ server, data }),
  "an object with own names": (line) => ({ level: "info", record: rename(line) }),
};

test.for(Object.keys(TRACES).flatMap((kind) => Object.keys(ENVELOPES).map((it) => [kind, it])))(
  "the proposal reads a %s trace in %s, and hides no bug",
  async ([kind = "", envelope = ""]) => {
    const wrap = ENVELOPES[envelope] as (line: object) => object;
    for (const [header, ...lines] of TRACES[kind as keyof typeof TRACES]) {
      const wrapped = [header, ...lines.map(wrap)];
      const { proposal } = await check(wrapped);
      const { verdict } = await check([header, ...lines]);
      expect((await check(wrapped, proposal)).verdict, proposal.join("\n")).toBe(verdict);
    }
  },
);
