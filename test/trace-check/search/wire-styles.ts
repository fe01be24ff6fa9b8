/** Other ways in which a program may log the same run as a wire trace. */
import type { Line } from "../damage/correct-runs.ts";
import { filesOf } from "../handlers/lines.ts";

export interface File {
  readonly name: string;
  readonly lines: readonly object[];
}

type Style = (run: readonly Line[]) => readonly File[];

const INDEXES = /^(lastLogIndex|prevLogIndex|leaderCommit|lastIncludedIndex|matchIndex|index)$/;
const TERMS = /^(term|(lastLog|prevLog|lastIncluded)Term)$/;

export const oneFile = (lines: readonly Line[]): readonly File[] => [{ name: "run", lines }];

/** Adds a number to each index, and another to each term. */
function shifted(run: readonly Line[], indexes: number, terms = 0): Line[] {
  return JSON.parse(JSON.stringify(run), (name, value) => {
    if (typeof value !== "number") return value;
    return value + (INDEXES.test(name) ? indexes : TERMS.test(name) ? terms : 0);
  });
}

function withMessages(run: readonly Line[], change: (message: Line) => Line): Line[] {
  return run.map((line) => {
    const field = line.sent ? "sent" : "received";
    return line[field] ? { ...line, [field]: change(line[field]) } : line;
  });
}

/** Each snapshot has a first part, which takes the same way. */
function inParts(run: readonly Line[]): Line[] {
  return run.flatMap((line) => {
    if ((line.sent ?? line.received)?.type !== "InstallSnapshotRequest") return line;
    return [...withMessages([line], (whole) => ({ ...whole, done: false })), line];
  });
}

const PARTS = ["restarted", "received", "sent", "applied"];

/** Joins neighbouring lines of one server, as far as the order inside a line allows. */
function joined([header = {}, ...lines]: readonly Line[]): Line[] {
  const all: Line[] = [];
  for (const line of lines) {
    const part = PARTS.findIndex((name) => name in line);
    const name = PARTS[part] as string;
    const last = all.at(-1);
    const fits = part > 0 && PARTS.slice(part + 1).every((later) => !(later in (last ?? {})));
    if (last !== undefined && last.server === line.server && fits)
      last[name] = [last[name] ?? [], line[name]].flat();
    else all.push({ ...line });
  }
  return [header, ...all];
}

export const STYLES: Readonly<Record<string, Style>> = {
  "as it is": oneFile,
  "in a file for each server": (run) => filesOf(run),
  "server after server": ([header = {}, ...lines]) =>
    oneFile([header, ...lines.toSorted((a, b) => b.server.localeCompare(a.server))]),
  "with several messages in a line": (run) => oneFile(joined(run)),
  "with neither ids nor matchIndex": (run) =>
    oneFile(withMessages(run, ({ id, matchIndex, ...others }) => others)),
  "with neither ids nor matchIndex, in files": (run) =>
    filesOf(withMessages(run, ({ id, matchIndex, ...others }) => others)),
  "with indexes from 0": (run) => oneFile(shifted(run, -1)),
  "behind a placeholder": (run) => oneFile(shifted(run, 1)),
  "behind older entries": (run) => oneFile(shifted(run, 3, 2)),
  "behind older entries, with startIndex": ([header, ...lines]) =>
    oneFile([{ ...header, startIndex: 3 }, ...shifted(lines, 3, 2)]),
  "with snapshots in parts": (run) => oneFile(inParts(run)),
};
