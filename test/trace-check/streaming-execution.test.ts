import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { TraceEvent } from "../../src/trace/format.ts";
import type { Trace } from "../../src/trace/reader.ts";
import { traceText } from "../../src/trace/writer.ts";
import {
  checkPaths,
  checkSteps,
  createCompiledEngine,
  createFileEngine,
  openSteps,
  readWords,
  sectionsOf,
  type TraceToCheck,
} from "../../trace-check/index.ts";
import type { Section } from "../../trace-check/read/files/sections.ts";
import { isLong } from "../sample.ts";
import { makeTemporaryFolder } from "../temporary.ts";
import { mutate } from "../tla/engine/mutations.ts";
import { merge } from "./merge-in-memory.ts";
import { record } from "./record.ts";

const folder = makeTemporaryFolder();

/** The trace as each server would have written its own. */
function filesOf(trace: TraceToCheck, execution = "e1"): readonly Trace[] {
  return trace.header.servers.map((server) => ({
    file: `${server}.ndjson`,
    header: { ...trace.header, server, execution },
    events: trace.events.filter((event) => event.server === server),
  }));
}

async function write(into: string, files: readonly Trace[]): Promise<readonly string[]> {
  await mkdir(into, { recursive: true });
  const paths: string[] = [];
  for (const { file, header, events } of files) {
    const path = join(into, file);
    await writeFile(path, traceText(header, events));
    paths.push(path);
  }
  return paths;
}

const base = record({ seed: 41, events: 500, timeouts: 60, crashes: 15, servers: 5 });

/** The section of a file, which yields a fixed number of lines at a time. */
async function opened({ file, header, events }: Trace, size: number, onPiece = () => {}) {
  const [section] = await sectionsOf({ file, content: Buffer.from(traceText(header, events)) });
  function* read() {
    const lines = events.map((value, position) => ({ value, line: position + 2 }));
    for (let at = 0; at < lines.length; at += size) {
      onPiece();
      yield lines.slice(at, at + size);
    }
  }
  return { ...(section as Section), read };
}

test.each([1, 7, 1000])(
  "events come in the order in which they are merged, by %s",
  async (size) => {
    const files = filesOf(base);
    const events: TraceEvent[] = [];
    const sections = await Promise.all(files.map((file) => opened(file, size)));
    await openSteps(sections).read((event) => events.push(event));
    expect(events).toEqual(merge(files).trace.events);
  },
);

test("no file is read ahead by more than one batch, so memory does not grow with the files", async () => {
  const size = 5;
  const files = filesOf(base);
  const read = files.map(() => 0);
  const taken = new Map<string, number>();
  const sections = await Promise.all(
    files.map((file, position) =>
      opened(file, size, () => {
        read[position] = (read[position] ?? 0) + size;
      }),
    ),
  );
  let limit = 0;
  await openSteps(sections).read(({ server, seq }) => {
    taken.set(server, seq);
    for (const [position, { header }] of files.entries()) {
      limit = Math.max(limit, (read[position] ?? 0) - (taken.get(header.server ?? "") ?? 0));
    }
  });
  // One batch that is being checked, and one that is ready in the reader.
  expect(limit).toBeLessThanOrEqual(3 * size);
  expect(Math.max(...taken.values())).toBeGreaterThan(10 * size);
});

test("a streamed execution gets the same verdict as one that is loaded whole", async () => {
  await write(join(folder, "0"), filesOf(base, "valid"));
  for (let seed = 1; seed <= (isLong ? 30 : 12); seed++) {
    await write(join(folder, String(seed)), filesOf(mutate(base, seed), `mutation ${seed}`));
  }
  // The first server to act has received nothing, so the others' files may be missing.
  const [first] = base.events;
  const alone = filesOf(base, "alone").filter(({ header }) => header.server === first?.server);
  await write(
    join(folder, "alone"),
    alone.map((file) => ({ ...file, events: file.events.slice(0, 1) })),
  );
  await write(join(folder, "missing"), filesOf(base, "missing").slice(1));
  const words = readWords();
  const options = { words, countRules: true };
  const whole = await checkPaths([folder], { ...options, engine: createCompiledEngine() });
  const inOneGo = await checkPaths([folder], { ...options, engine: createFileEngine(1) });
  const sorted = (result: typeof whole) => ({
    ...result,
    eventsPerSecond: 0,
    malformed: [...result.malformed].map(({ message }) => message).sort(),
    notes: [...result.notes].sort(),
  });
  expect(sorted(inOneGo)).toEqual(sorted(whole));
  expect(whole.valid).toBeGreaterThan(1);
  expect(whole.invalid).toBeGreaterThan(2);
  expect(whole.notes.length).toBeGreaterThan(0);
});

test("the files of an execution may be joined into one, in any order", async () => {
  const texts = filesOf(base).map(({ header, events }) => traceText(header, events));
  for (const all of [texts, texts.toReversed()]) {
    const sections = await sectionsOf({ file: "all", content: Buffer.from(all.join("")) });
    expect(await checkSteps(sections, null)).toMatchObject({ events: base.events.length });
  }
});
