/** Valid traces with random damage, and an oracle that shares no code with the judge. */
import { record } from "../record.ts";
import { byHandler } from "./by-handler.ts";

// biome-ignore lint/suspicious/noExplicitAny: a damaged line may have any shape
export type Line = Record<string, any>;

/** Whether the logged states alone show two leaders in a term, or two entries decided at one index. */
export function isUnsafe(lines: readonly Line[]): boolean {
  const seen = new Map<string, string>();
  const differs = (key: string, value: unknown) => {
    if (!seen.has(key)) seen.set(key, JSON.stringify(value));
    return seen.get(key) !== JSON.stringify(value);
  };
  return lines.some(({ server, state, applied }) => {
    const { role, currentTerm, log, snapshotIndex, commitIndex, lastApplied } = state ?? {};
    if (role === "Leader" && currentTerm > 0 && differs(`leader ${currentTerm}`, server))
      return true;
    const count = Math.max(commitIndex ?? 0, lastApplied ?? 0) - (snapshotIndex ?? 0);
    const decided = Array.isArray(log) ? log.slice(0, Math.max(0, count)) : [];
    const indexed = decided.map((entry, place) => ({
      ...entry,
      index: (snapshotIndex ?? 0) + place + 1,
    }));
    return [...indexed, ...(Array.isArray(applied) ? applied : [])].some((entry) =>
      ["term", "command", "payload"].some(
        (name) =>
          Number.isInteger(entry?.index) &&
          entry[name] !== undefined &&
          differs(`${name} ${entry.index}`, entry[name]),
      ),
    );
  });
}

/** The lines of a correct execution. The seed also chooses how it is logged. */
export function validLines(seed: number): readonly Line[] {
  const { text } = byHandler(
    record({
      seed,
      events: 110,
      servers: seed % 7 === 0 ? 5 : 3,
      timeouts: 30,
      crashes: 15,
      compactions: seed % 3 === 0 ? 60 : 0,
    }),
    true,
  );
  let logged = seed & 1 ? text.replaceAll(/,"matchIndex":\d+/g, "") : text;
  if (seed & 2) logged = logged.replaceAll(/,"(matchIndex|nextIndex)":\{.*?\}/g, "");
  if (seed & 4) logged = logged.replaceAll('"command"', '"payload"');
  const lines: Line[] = logged
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  const applied = new Map<string, number>();
  for (const line of seed % 3 === 0 ? [] : lines.slice(1)) {
    const { log, lastApplied } = line.state;
    const from = line.restarted ? 0 : (applied.get(line.server) ?? 0);
    line.applied = log
      .map((entry: Line, place: number) => ({ ...entry, index: place + 1 }))
      .slice(from, lastApplied);
    applied.set(line.server, lastApplied);
    if (seed & 8) line.state.lastApplied = undefined;
  }
  return lines;
}

const ODD_VALUES = [
  null,
  undefined,
  -1,
  0,
  2 ** 31 - 1,
  1.5,
  "",
  "n9",
  "__proto__",
  true,
  [],
  {},
  [1, []],
  { term: 1 },
];

/** A copy with one to three faults. Some last, as the faults of programs do. */
export function damaged(
  [header, ...valid]: readonly Line[],
  random: (bound: number) => number,
): Line[] {
  const pick = <Value>(values: readonly Value[]) => values[random(values.length)] as Value;
  let calls = valid;
  for (let faults = pick([1, 1, 1, 2, 3]); faults > 0; faults--) {
    const at = random(calls.length);
    const line = calls[at] as Line;
    const end = pick([at + 1, calls.length]);
    const rewrite = (change: (text: string) => string) =>
      calls.map((call, place) =>
        place >= at && place < end && call.server === line.server
          ? JSON.parse(change(JSON.stringify(call)))
          : call,
      );
    const changed = (value: unknown): unknown => {
      if (random(12) === 0) return pick(ODD_VALUES);
      if (typeof value === "number") return Math.max(0, value + pick([-2, -1, 1, 2]));
      if (typeof value === "boolean") return !value;
      if (typeof value !== "object" || value === null)
        return pick([...(header as Line).servers, "Leader", "Follower"]);
      if (Array.isArray(value) && (value.length === 0 || random(3) === 0))
        return value.slice(0, -1);
      const key = pick(Object.keys(value));
      return Object.assign(Array.isArray(value) ? [...value] : { ...value }, {
        [key]: changed(Reflect.get(value, key)),
      });
    };
    const entry = JSON.stringify(
      pick(Array.isArray(line.state?.log) ? line.state.log : []) ?? "none",
    ).slice(0, -1);
    const other = pick([
      entry.replace(/(command|payload)":.*/, '$1":"other"'),
      entry.replace(/:(\d+)/, (_, term) => `:${Number(term) + 1}`),
    ]);
    const part = pick(["state", "state", "received", "sent", "applied"]);
    const isEntry = /^\{"term":\d+,"\w+":("[^"]*"|null)$/.test(entry);
    calls = pick([
      () => calls.with(at, { ...line, [part]: changed(line[part] ?? line.state) }),
      () => calls.with(at, { ...line, [part]: changed(line[part] ?? line.state) }),
      () => calls.with(at, { ...line, restarted: !line.restarted }),
      () => calls.toSpliced(at, 1),
      () => calls.toSpliced(at, 0, { ...pick(calls), server: line.server }),
      () => rewrite((text) => text.replace(/"role":"\w+"/, '"role":"Leader"')),
      () =>
        rewrite((text) =>
          text.replace(/"commitIndex":(\d+)/, (_, index) => `"commitIndex":${Number(index) + 1}`),
        ),
      () => rewrite((text) => (isEntry ? text.replaceAll(entry, other) : text)),
      () =>
        rewrite((text) =>
          isEntry ? text.replace(/"state".*/, (state) => state.replaceAll(entry, other)) : text,
        ),
    ])();
    // Without the lines after a fault, only the damaged line can show it.
    if (faults === 1 && random(2) === 0) calls = calls.slice(0, at + 1);
  }
  return [header as Line, ...calls];
}
