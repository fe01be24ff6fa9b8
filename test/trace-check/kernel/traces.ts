/** The traces that other tests have, as files in memory. */
import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fieldsOf } from "../../../trace-check/read/files/fields.ts";
import { firstValueOf } from "../../../trace-check/read/files/sections.ts";
import { UNSAFE, written } from "../clients/cases.ts";
import { correctRun, randomFrom } from "../damage/correct-runs.ts";
import { damaged } from "../damage/damage.ts";
import { harmsIn } from "../damage/oracle.ts";
import { TWINS as DESIGNS } from "../designs/twins.ts";
import { election, HEADER, linesOf } from "../handlers/lines.ts";
import { TWINS as HANDLERS } from "../handlers/twins.ts";
import { TWINS as WIRE } from "../wire/twins.ts";
import { ROOT } from "./changed-copy.ts";
import { fileOf, type TraceFile, toSource } from "./run.ts";

export interface Trace {
  readonly name: string;
  readonly files: readonly TraceFile[];
  readonly from?: "etcd-raft" | undefined;
  /** A safe trace that differs in little. */
  readonly twin?: Trace | undefined;
}

export function traceOf(name: string, lines: readonly unknown[], twin?: readonly unknown[]): Trace {
  return { name, files: [fileOf(name, lines)], twin: twin && traceOf(name, twin) };
}

/** @param path from the root */
export function storedFile(path: string): TraceFile {
  return { name: path, bytes: readFileSync(join(ROOT, path)) };
}

/** The unsafe runs that tests write by hand. */
export function scriptedTraces(): readonly Trace[] {
  const twins = (folder: string, name: string, write: (isSafe: boolean) => readonly unknown[]) =>
    traceOf(`${folder}: ${name}`, write(false), write(true));
  const runsTwice = written().write("n1", "c").append("n1", "c").commit("n1", "n2");
  runsTwice.answer("n1", "c", 2).answer("n1", "c", 3);
  return [
    ...DESIGNS.map(([name, , write]) => twins("designs", name, (isSafe) => write(isSafe).lines)),
    ...HANDLERS.map(([name, , write]) => twins("handlers", name, (it) => [HEADER, ...write(it)])),
    ...WIRE.map(([, name, write]) => twins("wire", name, (isSafe) => write(isSafe).lines)),
    ...UNSAFE.map(([, name, write]) => traceOf(`clients: ${name}`, write().lines)),
    traceOf("a vote that is gone, in a line without a term", [
      HEADER,
      ...election(["n2"]),
      { server: "n2", state: { votedFor: null } },
    ]),
    traceOf("one attempt that is acknowledged at two indexes", runsTwice.lines),
  ];
}

const FOLDERS = ["test/trace-check", "test/peers/recorded", "docs/examples"];

/** All stored wire, handler and etcd traces, safe or not. The files of an execution are one trace. */
export async function storedTraces(): Promise<readonly Trace[]> {
  const paths = FOLDERS.flatMap((folder) =>
    readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" }).map(
      (name) => `${folder}/${name.replaceAll("\\", "/")}`,
    ),
  );
  const traces = new Map<string, Trace>();
  for (const path of paths.filter((it) => /\.(ndjson|log)(\.gz)?$/.test(it)).sort()) {
    const file = storedFile(path);
    const first = fieldsOf(await firstValueOf(toSource(file)));
    const { format, execution } = first;
    const isEtcd = format === undefined && JSON.stringify(first).includes('"nid"');
    if (!isEtcd && !/^lockstep-raft-(wire|handlers)$/.test(String(format))) continue;
    const isPart = execution !== undefined && /\/(n\d|[ab])\.ndjson$/.test(path);
    const name = isPart ? dirname(path) : path;
    const safe = path.replace(".unsafe.", ".safe.");
    const hasTwin = safe !== path && paths.includes(safe);
    traces.set(name, {
      name,
      files: [...(traces.get(name)?.files ?? []), file],
      from: isEtcd ? "etcd-raft" : undefined,
      twin: hasTwin ? { name: safe, files: [storedFile(safe)] } : undefined,
    });
  }
  return [...traces.values()];
}

/** Damaged copies of a correct run, in which the oracle finds harm. */
export function harmfulTraces(seed: number, copies: number): readonly Trace[] {
  const correct = correctRun(seed);
  const twin = traceOf(`seed ${seed}`, correct);
  return Array.from({ length: copies }, (_, copy) =>
    damaged(correct, randomFrom(1000 * seed + copy)),
  ).flatMap((lines, copy) =>
    harmsIn(lines).length > 0
      ? { ...traceOf(`damage: seed ${seed}, copy ${copy}`, lines), twin }
      : [],
  );
}

/** Runs of etcd's raft, in which the last line that has a text gets another. */
export function changedEtcdTraces(): readonly Trace[] {
  const changed = (name: string, file: string, text: RegExp, replacement: string): Trace => {
    const path = `test/trace-check/etcd-raft/unchanged/${file}.ndjson.gz`;
    const lines = linesOf(join(ROOT, path)).map((line) => JSON.stringify(line));
    const at = lines.findLastIndex((line) => text.test(line));
    const wrong = [...lines.slice(0, at), `${lines[at]}`.replace(text, replacement)];
    const from = "etcd-raft";
    return { ...traceOf(`etcd: ${name}`, wrong), from, twin: { ...traceOf(name, lines), from } };
  };
  // biome-ignore format: one trace a line
  return [
    changed("a second vote", "plain", /("Ready".*"vote":)"1"/, '$1"3"'),
    changed("a second leader", "plain", /("Ready".*)StateFollower/, "$1StateLeader"),
    changed("a commit without a quorum", "plain", /("SendAppendEntriesRequest".*?"commit":)3(\},"role":"StateLeader","log":4)/, "$14$2"),
    changed("a false acknowledgement", "plain", /("SendAppendEntriesResponse","nid":"2".*"MsgAppResp".*"index":)\d+/, "$199"),
    changed("a lost entry", "plain", /("Ready".*"commit":)[4-9](\},"role":"StateFollower","log":)\d+/, "$13$23"),
    changed("a false claim of a candidate", "plain", /("SendRequestVoteRequest".*"index":)\d+/, "$199"),
  ];
}
