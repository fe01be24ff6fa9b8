/** The scanner of usual lines agrees with `JSON.parse` and `checkEvent`, also on damaged lines. */
import { isUtf8 } from "node:buffer";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageFolder } from "../../src/support/environment.ts";
import { show } from "../../src/tla/engine/show.ts";
import { FormatError } from "../../src/trace/error.ts";
import { checkEvent } from "../../src/trace/event.ts";
import { ACTIONS, type TraceHeader, VARIABLES } from "../../src/trace/format.ts";
import { MESSAGES } from "../../src/trace/protocol/index.ts";
import { type TraceForm, traceForm } from "../../src/trace/trace-form.ts";
import { traceText } from "../../src/trace/writer.ts";
import { parseJson } from "../../trace-check/read/files/json.ts";
import { UnreadValues } from "../../trace-check/read/lenient/unread-values.ts";
import { LineScanner } from "../../trace-check/read/scanner/line-scanner.ts";
import { type DecodedEvent, decodeEvent } from "../../trace-check/read/steps/event-records.ts";
import { Names } from "../../trace-check/read/steps/names.ts";
import { Receipts } from "../../trace-check/read/steps/receipts.ts";
import { chooseCount, SEED_OFFSET } from "../sample.ts";
import { randomFrom } from "../tla/engine/mutations.ts";
import { type Recording, record } from "./record.ts";

const SEED = SEED_OFFSET + 77;
const DAMAGES_PER_TRACE = chooseCount({ daily: 700, long: 2000, soak: 30_000 });

function recorded(recording: Recording): string {
  const { header, events } = record(recording);
  const unlogged = VARIABLES.filter((name) => !header.variables.includes(name));
  const logged = events.map(({ changed = {}, ...event }) => {
    const kept = Object.entries(changed).filter(([name]) => !unlogged.some((it) => it === name));
    return kept.length === 0 ? event : { ...event, changed: Object.fromEntries(kept) };
  });
  return traceText(header, logged);
}

const BUSY = { events: 250, timeouts: 15, crashes: 15, compactions: 60, reads: 120 };
const EXAMPLES = join(packageFolder(), "spec", "examples");
const examples = readdirSync(EXAMPLES, { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".ndjson"))
  .map((name) => [name, readFileSync(join(EXAMPLES, name), "utf8")] as const);

const TRACES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(examples),
  "three servers": recorded({ ...BUSY, seed: 1 }),
  "seven servers": recorded({ ...BUSY, seed: 2, servers: 7 }),
  "changing members": recorded({ ...BUSY, seed: 3, servers: 4, changes: 100 }),
  "few variables": recorded({ ...BUSY, seed: 4, variables: ["currentTerm", "commitIndex"] }),
  "names that begin alike": recorded({ ...BUSY, seed: 5 })
    .replaceAll('"n2', '"n10')
    .replaceAll('"n3', '"n1:x/7'),
  "odd commands, and applied ones": recorded({ ...BUSY, seed: 6 })
    .replaceAll("set x", String.raw`é\"\\\n\u0041\ud83d😀\\`)
    .replace(/"action":"Apply","index":\d+/g, '$&,"applied":["a",null]'),
};

const TOKEN = /"(?:[^"\\]|\\.)*"|\d+|true|false|null/g;
const NUMBERS = `0 1 2 00 01 -0 -1 1.0 1.5 1e0 1E2 999999999 1000000000 2147483647 2147483648
  4294967297 9007199254740993 18446744073709551617 ${"9".repeat(400)}`.split(/\s+/);
const OTHERS = ["null", "true", "false", "[]", "{}", '""', '"Leader"', '"Nil"', '"\\x"', '"\\u12"'];
const NAMES = [...ACTIONS, ...MESSAGES, ...VARIABLES].map((name) => `"${name}"`);
/** As Latin-1, so that these are single bytes. Some are not UTF-8. */
const BYTES = '"\\,:{}[] \t\r\0\x1f\x7f\x80\xc3\xff0129n';
const PAIR = /"[^"]+":(?:"(?:[^"\\]|\\.)*"|\w+|\{[^{}]*\}|\[[^[\]]*\]|\[\d+,\[[^[\]]*\]\])/y;

/** A line with one random change. Texts are the bytes as Latin-1. */
function damaged(line: string, lines: readonly string[], random: (bound: number) => number) {
  const pick = <Item>(items: ArrayLike<Item>) => items[random(items.length)] as Item;
  const replace = (at: number, length: number, by: string) =>
    line.slice(0, at) + by + line.slice(at + length);
  const pairsOf = (text: string) =>
    [...text.matchAll(/(?<=[{,])"/g)].flatMap(({ index }) => {
      PAIR.lastIndex = index;
      const pair = PAIR.exec(text)?.[0];
      return pair === undefined ? [] : { index, pair };
    });
  const tokens = [...line.matchAll(TOKEN)];
  const { 0: token = "", index = 0 } = pick(tokens) ?? {};
  const { pair = "", index: pairAt = 0 } = pick(pairsOf(line)) ?? {};
  const { 0: digits = "", index: digitsAt = 0 } = pick([...line.matchAll(/\d+/g)]) ?? {};
  const { servers } = JSON.parse(lines[0] ?? "") as TraceHeader;
  const other = pick(lines.slice(1));
  return pick([
    () => replace(random(line.length), random(2), pick(BYTES)),
    () => replace(random(line.length), 1 + random(3), ""),
    () => line.slice(0, random(line.length)),
    () => line + pick(BYTES),
    () => line.replace('"command":"', `$&${pick(BYTES)}`),
    () => replace(digitsAt, digits.length, pick(NUMBERS)),
    () => replace(digitsAt, digits.length, `${Number(digits) + pick([-1, 1, 2, 9])}`),
    () => replace(index, token.length, pick([...OTHERS, ...NUMBERS])),
    () => replace(index, token.length, pick(NAMES)),
    () => replace(index, token.length, pick([...other.matchAll(TOKEN)])[0]),
    () => replace(index, 0, `${token},`),
    () => replace(pairAt, 0, `${pair},`),
    () => replace(pairAt - 1, pair.length + 1, ""),
    () => replace(pairAt, pair.length + 1, ""),
    () => replace(pairAt + pair.length, 0, `,${pick(pairsOf(other))?.pair}`),
    () => line.replace(/"action":"\w+"/, `"action":"${pick(ACTIONS)}"`),
    () => line.replace(/"action".*/, other.slice(other.indexOf('"action"'))),
    () => line.replace(/"action".*?(?=,"sent")/, `"action":"${pick(ACTIONS)}"`),
    () => line.replace(/("id":"[^"]*):1(".*?\})\]/, "$1:1$2,{$1:2$2]"),
    () => line.replaceAll(`"${pick(servers)}`, `"${pick(servers)}`),
    () => replace(index, token.length, `"${pick(servers)}"`),
  ])();
}

function copyOf(form: TraceForm): TraceForm {
  return { ...form, progress: structuredClone(form.progress) };
}

function outcome(event: DecodedEvent, values: number, form: TraceForm): string {
  const shown = { ...event, fields: event.fields.map(show), sent: event.sent.map(show) };
  return JSON.stringify([shown, values, [...form.progress]]);
}

/** Both ways for the lines of one trace. Each returns null for a line that it does not accept. */
function waysFor(header: TraceHeader) {
  const names = new Names(header.servers);
  const receipts = new Receipts();
  const scanned = (line: string, form: TraceForm) => {
    const scanner = new LineScanner(names, form, receipts);
    // The next line would complete many a damaged one.
    scanner.bytes = Buffer.from(`${line}\n"}]}}\n`, "latin1");
    const event = scanner.event(0);
    expect(scanner.at).toBeLessThanOrEqual(line.length + 1);
    return event && outcome(event, scanner.count, form);
  };
  const parsed = (line: string, form: TraceForm) => {
    const bytes = Buffer.from(line, "latin1");
    try {
      const event = checkEvent(isUtf8(bytes) ? parseJson(bytes.toString()) : undefined, form);
      const values = new UnreadValues();
      values.see(event);
      return outcome(decodeEvent(names, event, receipts), values.values, form);
    } catch (error) {
      if (error instanceof FormatError) return null;
      throw error;
    }
  };
  return { scanned, parsed };
}

test.each(Object.keys(TRACES))("the scanner agrees with the parser on %s", (name) => {
  const text = Buffer.from(TRACES[name] ?? "").toString("latin1");
  const lines = text.trimEnd().split("\n");
  const header: TraceHeader = JSON.parse(lines[0] ?? "");
  const { scanned, parsed } = waysFor(header);
  const random = randomFrom(SEED + lines.length);
  const form = traceForm(header);
  const counts = { accepted: 0, invalid: 0 };
  for (const line of lines.slice(1)) {
    for (let round = 0; round < DAMAGES_PER_TRACE / lines.length; round++) {
      const once = damaged(line, lines, random);
      const other = random(5) === 0 ? damaged(once, lines, random) : once;
      const formOfScanner = copyOf(form);
      const byScanner = scanned(other, formOfScanner);
      const byParser = parsed(other, copyOf(form));
      if (byParser === null) counts.invalid++;
      else if (byScanner !== null && other !== line) counts.accepted++;
      if (byScanner !== null) expect(byScanner, other).toBe(byParser);
      // The parser gets the line next, so the scanner must have changed nothing.
      else
        expect(JSON.stringify([...formOfScanner.progress])).toBe(
          JSON.stringify([...form.progress]),
        );
    }
    const byScanner = scanned(line, copyOf(form));
    const byParser = parsed(line, form);
    expect(byParser, line).not.toBeNull();
    // What the recorder writes is usual.
    if (!line.includes('"note"')) expect(byScanner, line).toBe(byParser);
  }
  expect(counts.accepted).toBeGreaterThan(0);
  expect(counts.invalid).toBeGreaterThan(DAMAGES_PER_TRACE / 2);
});

test("the traces have every action, message and variable", () => {
  const lines = Object.values(TRACES).flatMap((text) => text.split("\n").slice(1));
  expect(NAMES.filter((name) => !lines.some((line) => line.includes(name)))).toEqual([]);
});

const HEADER: TraceHeader = JSON.parse(TRACES["three servers"]?.split("\n")[0] ?? "");
const CHANGING = { version: 2, voters: HEADER.servers } as const;
const change = (voters: string, newVoters: string, learners: string) =>
  `"ChangeConfiguration","command":"c","configuration":{"voters":[${voters}],"newVoters":[${newVoters}],"learners":[${learners}]}`;
const restart = (changed: string) => `"Restart","changed":{"currentTerm":1,${changed}}`;
const request = (command: string) => `"ClientRequest","command":"${command}"`;
const TIMEOUT_NOW = '{"id":"n1:1:1","type":"TimeoutNow","from":"n1","to":"n2","term":1}';
const RECOVERED = restart('"votedFor":null,"log":[1,[]]');

// Random damage seldom breaks these rules alone. The second text is a twin that keeps the rule.
test.each([
  ["no voter", CHANGING, change("", "", ""), change('"n1"', "", "")],
  ["a voter that learns", CHANGING, change('"n1"', "", '"n1"'), change('"n1"', '"n2"', '"n1"')],
  ["members that stay", {}, change('"n1"', "", ""), '"Timeout"'],
  ["a restart without its vote", {}, restart('"log":[1,[]]'), RECOVERED],
  [
    "a restart without the beginning of its log",
    { initial: { n1: { currentTerm: 1, log: [1, [{ term: 1, command: "a" }]] } } },
    restart('"votedFor":null,"log":[2,[]]'),
    restart('"votedFor":null,"log":[2,[]],"snapshotIndex":1'),
  ],
  ["a restart that sends", {}, RECOVERED.replace(",", `,"sent":[${TIMEOUT_NOW}],`), RECOVERED],
  ["a command that is not UTF-8", {}, request("\xc3"), request("\xc3\xa9")],
  ["an invalid escape", {}, request("\\x"), request("\\n")],
  ["applied elsewhere", {}, '"Timeout","applied":["a"]', '"Apply","index":1,"applied":["a"]'],
] as const)("both decoders find that %s is invalid", (_, ofHeader, wrong, right) => {
  const header: TraceHeader = { ...HEADER, ...ofHeader };
  const { scanned, parsed } = waysFor(header);
  const both = (rest: string) =>
    [scanned, parsed].map((way) =>
      way(`{"server":"n1","seq":1,"action":${rest}}`, traceForm(header)),
    );
  expect(both(wrong)).toEqual([null, null]);
  const [byScanner, byParser] = both(right);
  expect(byScanner).toBe(byParser ?? "accepted");
});
