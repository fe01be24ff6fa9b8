/** Folders of stored correct traces in a random dialect, each with a twin that has one fault. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { checkPaths, createCompiledEngine, writeSection } from "../../../trace-check/index.ts";
import { type Line, randomFrom } from "../damage/correct-runs.ts";
import { drawDialect } from "./dialects.ts";

type Trace = readonly Line[];

const STORES = [
  "../../peers/recorded",
  "../wire/samples/safe",
  "../handlers/samples/variants",
  "../handlers/samples/raft-rs",
];
const MAX_LINES = 60;
const TRACES_IN_FOLDER = 3;

export const toText = (lines: Trace) => lines.map((it) => `${JSON.stringify(it)}\n`).join("");

async function findVerdict(lines: Trace) {
  const source = { file: "trace", content: Buffer.from(toText(lines)) };
  return (await checkPaths([source], { engine: createCompiledEngine() })).rows[0]?.verdict;
}

/** The first lines of each stored trace that has an election and entries, and is certified. */
export async function loadCorrectTraces(): Promise<readonly Trace[]> {
  const traces: Trace[] = [];
  for (const store of STORES.map((it) => join(import.meta.dirname, it))) {
    for (const name of readdirSync(store)
      .filter((it) => /(?<!unsafe)\.ndjson/.test(it))
      .sort()) {
      let text = "";
      await checkPaths([join(store, name)], {
        engine: createCompiledEngine(),
        skipsCertificates: true,
        onCanonical: async ([section]) => {
          if (section && text === "") for await (const it of writeSection(section)) text += it;
        },
      });
      const head = text.split("\n", MAX_LINES).filter(Boolean);
      const lines = head.map((it) => JSON.parse(it));
      const isWhole = ['"voteGranted":true', '"success":true'].every((it) =>
        `${head}`.includes(it),
      );
      if (isWhole && (await findVerdict(lines)) === "PASSED") traces.push(lines);
    }
  }
  return traces;
}

/** Each makes a wrong copy of a sent message, or nothing. */
const FAULTS: readonly ((it: Line, others: readonly string[]) => Line | false)[] = [
  (it, others) => it.voteGranted === true && { ...it, to: others.find((to) => to !== it.to) },
  (it) => it.entries?.length > 0 && { ...it, leaderCommit: it.prevLogIndex + 9 },
  (it) => it.success === true && it.matchIndex > 0 && { ...it, matchIndex: it.matchIndex + 9 },
  (it) => it.entries?.length > 0 && { ...it, entries: [{ ...it.entries[0], command: "other" }] },
];

/** A server also sends a wrong copy of a message. Null if that is not FAILED in our own names. */
async function addFault(lines: Trace, fault: (typeof FAULTS)[number]): Promise<Trace | null> {
  const spoil = ({ server, sent = [] }: Line) => {
    const others = lines[0]?.servers.filter((it: string) => it !== server);
    return [sent].flat().flatMap((it) => fault({ ...it, id: undefined }, others) || [])[0];
  };
  const at = lines.findLastIndex(spoil);
  const line = lines[at];
  if (line === undefined) return null;

  const faulty = Array.isArray(line.sent)
    ? lines.with(at, { ...line, sent: [...line.sent, spoil(line)] })
    : lines.toSpliced(at + 1, 0, { server: line.server, sent: spoil(line) });
  return (await findVerdict(faulty)) === "FAILED" ? faulty : null;
}

/** The traces of a folder have one format. */
export async function drawFolder(seed: number, stored: readonly Trace[]) {
  const random = randomFrom(seed * 7919);
  const format = random(2) === 0 ? "lockstep-raft-wire" : "lockstep-raft-handlers";
  const pool = stored.filter(([header]) => header?.format === format);
  const draw = () => pool[random(pool.length)] as Trace;
  const { name, rewrite } = drawDialect(random);

  for (;;) {
    const correct = Array.from({ length: TRACES_IN_FOLDER }, draw);
    const at = random(TRACES_IN_FOLDER);
    const fault = FAULTS[random(FAULTS.length)] as (typeof FAULTS)[number];
    const faulty = await addFault(correct[at] as Trace, fault);
    if (faulty === null) continue;
    const twin = correct.with(at, faulty);
    return { name: `${format}, ${name}`, correct: correct.map(rewrite), twin: twin.map(rewrite) };
  }
}
