import { expect, test } from "vitest";
import { certifyMessages, checkAndCertifyCalls } from "../../../trace-check/checks/certifying.ts";
import { checkWire } from "../../../trace-check/checks/wire.ts";
import { runAsync } from "../../../trace-check/read/files/work.ts";
import { mapSections } from "../../../trace-check/read/mapping/canonical.ts";
import { groupSectionsOf } from "../../../trace-check/run/executions.ts";
import { verifyFiles } from "../../../trace-check/run/verify-files.ts";
import { listSeeds } from "../../sample.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { byHandler } from "../handlers/by-handler.ts";
import { acknowledge, append, committed, filesOf, HEADER, LOG } from "../handlers/lines.ts";
import { fileOf, toSource } from "../kernel/run.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";
import { EMPTY, entry, Script } from "../wire/script.ts";

type Files = readonly { readonly name: string; readonly lines: readonly Line[] }[];

/** The verdict, and how often each file was read. A certificate must also verify by itself. */
async function check(files: Files, period: number) {
  let readings = 0;
  const sources = files.map(({ name, lines }) => toSource(fileOf(name, lines)));
  const found = await Promise.all(sources.map((source) => groupSectionsOf(source, {})));
  const sections = (await runAsync(mapSections(found.flat()))).map((section) => ({
    ...section,
    read() {
      readings++;
      return section.read();
    },
  }));
  const { part, checker } =
    files[0]?.lines[0]?.format === HEADER.format
      ? await runAsync(checkAndCertifyCalls(sections, { period, keepsCertificate: true }))
      : {
          part: await runAsync(certifyMessages(await runAsync(checkWire(sections, { period })))),
          checker: null,
        };
  if (part.lines !== undefined) {
    const certificate = toSource(fileOf("certificate", [...part.lines()]));
    expect(await verifyFiles(sources, certificate)).toMatchObject([{ isCertified: true }]);
  }
  const verdict =
    checker?.failure?.call.line ?? (part.lines ? "certified" : part.counts.uncertified);
  return { verdict, readings: readings / files.length };
}

const inOneFile = (lines: readonly Line[]): Files => [{ name: "trace", lines }];

/** n1 replicates 40 more entries to n2. */
const BUSY = Array.from({ length: 40 }, (_, count) => {
  const index = LOG.length + count + 1;
  const entries = [{ term: 1, command: count }];
  const [request, reply] = [append("n2", index - 1, entries), acknowledge("n2", index)];
  return [
    { server: "n1", sent: [request], state: { log: [index, entries] } },
    { server: "n2", received: request, sent: [reply], state: { log: [index, entries] } },
    { server: "n1", received: reply, state: { commitIndex: index } },
  ];
}).flat();

const checkEnding = (...last: Line[]) =>
  check(inOneFile([HEADER, ...committed, ...BUSY, ...last]), 8);
const LAST_LINE = committed.length + BUSY.length + 2;

test("a handler trace without late messages is read once", async () => {
  expect(await checkEnding()).toEqual({ verdict: "certified", readings: 1 });
});

test.each([
  ["request", { server: "n2", received: append("n2", 0, LOG), sent: [acknowledge("n2", 3)] }],
  ["acknowledgement", { server: "n1", received: acknowledge("n2", 3) }],
])("a very late %s costs a survey and a second pass", async (_, line) => {
  expect(await checkEnding(line)).toEqual({ verdict: "certified", readings: 3 });
});

test("a late message that nobody has sent fails", async () => {
  const received = append("n2", 0, LOG.toReversed());
  expect((await checkEnding({ server: "n2", received })).verdict).toBe(LAST_LINE);
});

test("a fault behind a very late message fails at its own line", async () => {
  const late = { server: "n1", received: acknowledge("n2", 3) };
  const { verdict } = await checkEnding(late, { server: "n2", state: { commitIndex: 9 } });
  expect(verdict).toBe(LAST_LINE + 1);
});

test("the kernel forgets an answered request, and its very late retry costs only passes", async () => {
  const command = { client: 1, seq: 1 };
  const entries = [{ term: 1, command }];
  const [request, reply] = [append("n2", 3, entries), acknowledge("n2", 4)];
  const [asked, answered] = [[{ id: 1, command }], [{ id: 1, index: 4 }]];
  const lines = [
    HEADER,
    ...committed,
    { server: "n1", asked, sent: [request] },
    { server: "n2", received: request, sent: [reply] },
    { server: "n1", received: reply, answered },
    ...new Array(300).fill({ server: "n2" }),
  ];
  expect(await check(inOneFile(lines), 8)).toEqual({ verdict: "certified", readings: 1 });
  const retried = inOneFile([...lines, { server: "n1", asked, answered }]);
  expect(await check(retried, 8)).toEqual({ verdict: "certified", readings: 4 });
});

test("a server may join after the kernel has begun", async () => {
  const { verdict } = await checkEnding({ server: "n1", sent: [append("n4", 0, LOG)] });
  expect(verdict).toBe("certified");
});

test.each([
  ["arrives", 1],
  ["is answered", 2],
])("a wire trace is certified if a request %s very late", async (what, readings) => {
  const script = new Script().elect(1, "2", 1);
  const late = script.append(1, 2, 1, EMPTY, [entry(1)]);
  script.accept(late);
  for (let index = 1; index < 30; index++) script.copy(1, "2", 1, [index, 1], [entry(1)], index);
  script.agree(what === "arrives" ? script.receive(late) : late);
  expect(await check(inOneFile(script.lines), 8)).toEqual({ verdict: "certified", readings });
});

test("the kernel replays a wire trace again if it has forgotten a pre-vote", async () => {
  const script = new Script().elect(1, "2", 1).copy(1, "2", 1, EMPTY, [entry(1)]);
  const late = script.receive(
    script.send(3, 2, { type: "RequestVoteRequest", term: 2, preVote: true }),
  );
  for (let index = 1; index < 30; index++) script.copy(1, "2", 1, [index, 1], [entry(1)], index);
  script.agree(late);
  expect(await check(inOneFile(script.lines), 8)).toEqual({ verdict: "certified", readings: 2 });
});

test("runs under faults are certified with any period, in one file and in several", async () => {
  const readings = new Set<number>();
  for (const seed of listSeeds({ daily: 1, long: 4, soak: 40 })) {
    const faults = { crashes: 12, timeouts: 10, compactions: 60, changes: 40 };
    const trace = record({ seed, servers: 5, events: 400, longestLog: 200, ...faults });
    const calls = byHandler(trace, true)
      .text.trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    const messages = asWire(callsOfSteps([trace.header, ...trace.events]), randomFrom(seed));
    for (const files of [calls, messages].flatMap((it) => [inOneFile(it), filesOf(it).reverse()]))
      for (const period of [2, 100]) {
        const result = await check(files, period);
        expect(result.verdict, `seed ${seed}, period ${period}`).toBe("certified");
        readings.add(result.readings);
      }
  }
  expect(readings).toContain(1);
  expect(Math.max(...readings)).toBeGreaterThan(2);
});
