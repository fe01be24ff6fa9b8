/** Certified traces of several Rafts, and what a recorder that starts late or loses lines keeps of them. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import type { CheckReport } from "../../../src/check.ts";
import { correctRun, type Line, type Random, randomFrom } from "../damage/correct-runs.ts";
import { byHandler } from "../handlers/by-handler.ts";
import { linesOf } from "../handlers/lines.ts";
import { record } from "../record.ts";
import { asWire, callsOfSteps } from "../wire/as-wire.ts";

const TESTS = join(import.meta.dirname, "../..");
const RAFT_RS = "trace-check/handlers/samples/raft-rs";

/** So many lines follow a cut. The start is long over by then. */
const REST = 400;

const stored =
  (...files: string[]) =>
  (seed: number): Line[] =>
    linesOf(join(TESTS, `${files[seed % files.length]}.ndjson.gz`));

function recordCore(seed: number) {
  const faults = { crashes: 8, timeouts: 10, compactions: 40, changes: seed % 4 === 0 ? 20 : 0 };
  return record({ seed, servers: seed % 3 === 0 ? 3 : 5, events: 600, longestLog: 200, ...faults });
}

/** A read under a lease has no certificate. Nor has a command that no entry shows. */
function findCertifiable(seed: number): readonly Line[] {
  const lines = correctRun(seed);
  const isCertifiable = lines[0]?.reads !== "lease" && lines.at(-1)?.state.log !== undefined;
  return isCertifiable ? lines : findCertifiable(seed + 100_003);
}

type Source = (seed: number) => readonly Line[];

export const WIRE_SOURCES: Readonly<Record<string, Source>> = {
  etcd: stored("trace-check/late/samples/safe-etcd-members"),
  KRaft: stored("trace-check/late/samples/safe-kraft-snapshots"),
  NATS: stored("trace-check/late/samples/safe-nats-2.15.3"),
  hashicorp: stored("peers/recorded/hashicorp-wire"),
  Ratis: stored("peers/recorded/ratis-corrected"),
  "our core with threads": (seed) => {
    const { header, events } = recordCore(seed);
    return asWire(callsOfSteps([header, ...events]), randomFrom(seed));
  },
};

export const SOURCES: Readonly<Record<string, Source>> = {
  ...WIRE_SOURCES,
  "calls of raft-rs": stored(
    ...readdirSync(join(TESTS, RAFT_RS)).map((it) => `${RAFT_RS}/${it.split(".")[0]}`),
  ),
  "calls of hashicorp, openraft and etcd": stored(
    "peers/recorded/hashicorp",
    "peers/recorded/hashicorp-clients",
    "peers/recorded/openraft",
    "trace-check/clients/samples/etcd-raft",
  ),
  "calls of our core": (seed) =>
    byHandler(recordCore(seed), true)
      .text.trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line)),
  "calls with clients": findCertifiable,
};

/** The lines from a random one on. The header gets the voters that are committed there. */
export function cutAtRandom([header = {}, ...lines]: readonly Line[], random: Random): Line[] {
  const first = 1 + random(Math.floor(0.9 * lines.length));
  const voters = findVoters(lines.slice(0, first)) ?? header.voters;
  const hasChanges = header.format.endsWith("wire") && findVoters(lines) !== undefined;
  return [
    { ...header, voters, ...(hasChanges && { votersChange: true }) },
    ...lines.slice(first, first + REST),
  ];
}

/** The same, but the lines of each server begin up to 100 lines later. */
export function cutUnevenly(whole: readonly Line[], random: Random): Line[] {
  const [header = {}, ...lines] = cutAtRandom(whole, random);
  const servers = new Set(lines.map(({ server }) => server));
  const latest = Math.min(100, Math.ceil(lines.length / 2));
  const firsts = new Map([...servers].map((server) => [server, random(latest)]));
  return [header, ...lines.filter(({ server }, at) => at >= (firsts.get(server) ?? 0))];
}

function findVoters(lines: readonly Line[]): string[] | undefined {
  const log: Line[] = [];
  let term = 0;
  let committed = 0;
  for (const message of lines.flatMap(({ sent }) => sent ?? [])) {
    const previous =
      message.prevLogIndex ?? (message.type === "MsgApp" ? message.index : undefined);
    if (previous === undefined || message.term < term) continue;
    term = message.term;
    for (const [offset, entry] of (message.entries ?? []).entries())
      log[previous + 1 + offset] = entry;
    committed = Math.max(committed, message.leaderCommit ?? message.commit ?? 0);
  }
  return log.slice(0, committed + 1).findLast((it) => it?.configuration?.voters)?.configuration
    .voters;
}

/** Gives each line its `seq`. */
export function numberLines([header = {}, ...lines]: readonly Line[]): Line[] {
  const counts = new Map<string, number>();
  const count = (key: string) => counts.set(key, 1 + (counts.get(key) ?? 0)).get(key);
  return [
    header,
    ...lines.map((line) => ({ ...line, seq: count(`${line.group} ${line.server}`) })),
  ];
}

/** Loses up to 40 lines in a row: those of one server, or of all. A server keeps its first and last. */
export function loseAtRandom(whole: readonly Line[], random: Random): Line[] {
  const first = 30 + random(Math.min(600, whole.length - 100));
  const end = first + 1 + random(40);
  const lines = numberLines(whole.slice(0, end + REST / 2));
  const only = random(2) === 0 ? lines[first]?.server : undefined;
  const isLost = ({ server, group, seq }: Line) =>
    seq > 1 &&
    (only ?? server) === server &&
    lines.slice(end).some((it) => it.server === server && it.group === group);
  return lines.filter((line, at) => at < first || at >= end || !isLost(line));
}

/** Loses one line in so many. A server keeps its first and its last. */
export function loseSome(whole: readonly Line[], random: Random, oneIn: number): Line[] {
  const lines = numberLines(whole);
  const lasts = new Map(lines.map((line) => [line.server, line]));
  return lines.filter(
    (line) => line.seq === 1 || lasts.get(line.server) === line || random(oneIn) > 0,
  );
}

const INDEX = /"(\w*[iI]ndex|leaderCommit|commit|lastApplied)":([1-9]\d*)|"log":\[(\d+)/g;

/** The same trace, as if each log had so many more old entries. */
export function raiseIndexes(lines: readonly Line[], by: number): Line[] {
  const raise = (text: string) => text.replace(/\d+$/, (index) => `${Number(index) + by}`);
  return JSON.parse(JSON.stringify(lines).replaceAll(INDEX, raise));
}

/** The verdict, and its rule or reason. */
export function describeVerdict({
  certified,
  divergences,
  malformed,
  uncertified,
}: CheckReport): string {
  if (divergences[0]) return `FAILED ${divergences[0].property} at ${divergences[0].line}`;
  if (malformed[0]) return `NO VERDICT ${malformed[0].message}`;
  return certified ? "PASSED" : `UNCERTIFIED ${uncertified[0]?.line}: ${uncertified[0]?.reason}`;
}
