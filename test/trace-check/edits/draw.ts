/** A seed gives one edit, and up to three views of the edited run. */
import { createHash } from "node:crypto";
import type { Line } from "../damage/correct-runs.ts";
import { type Edit, type Edited, listEdits } from "./edits.ts";
import { loadRecordings } from "./recordings.ts";

const RECORDINGS = loadRecordings().map((recording) => {
  const byLabel = new Map<string, Edit[]>();
  for (const edit of listEdits(recording)) {
    if (!byLabel.has(edit.label)) byLabel.set(edit.label, []);
    byLabel.get(edit.label)?.push(edit);
  }
  return { ...recording, groups: [...byLabel.values()] };
});

/** The first view is the whole trace. The others have a late start, or a gap. */
export function drawEdit(seed: number) {
  let draws = 0;
  const below = (limit: number) =>
    createHash("sha1").update(`${seed} ${draws++}`).digest().readUInt32BE() % limit;
  const pick = <Item>(items: readonly Item[]) => items[below(items.length)] as Item;
  // Each label is equally likely, or most edits would hit heartbeats.
  const { header, lines, isWire, groups } = pick(RECORDINGS);
  const { label, at, apply } = pick(pick(groups));

  // A real bug changes what follows. So the trace ends before the old future contradicts the edit.
  const end = at + 1 + pick(/never|skipped/.test(label) ? [10, 40] : [0, 10, 40]);
  const start = Math.max(0, at - 1 - below(pick([10, 40, 120])));
  const isOwn = (line?: Line | null) => line?.server === lines[at]?.server;
  const own = [...lines.keys()].filter((it) => it < at && isOwn(lines[it]));
  const lost = own
    .slice(1)
    .slice(-1 - below(20))
    .slice(0, 1 + below(4));

  const votersChange = JSON.stringify(lines.slice(0, end)).includes('"configuration"');
  const first = { ...header, ...(isWire && { votersChange }) };
  const entries = lines.slice(0, start).flatMap((it) => it.received?.entries ?? []);
  const voters = entries.findLast((it) => it.configuration)?.configuration.voters ?? header.voters;

  const kept = apply().slice(0, end);
  const views = new Map<string, Edited>([
    ["whole", [first, ...kept]],
    [
      "late",
      [{ ...first, voters, lateStart: true }, ...kept.slice(start).filter((it) => !it?.initial)],
    ],
  ]);
  if (isWire && lost.length > 0 && kept.slice(at).some(isOwn))
    views.set("gap", [first, ...addSeq(kept).filter((_, it) => !lost.includes(it))]);
  return [...views].map(([view, all]) => ({
    name: `drawEdit(${seed}), ${label}, ${view}`,
    lines: all.filter((it) => it !== null),
  }));
}

function addSeq(lines: Edited): Edited {
  const counts = new Map<string, number>();
  const count = (server: string) => counts.set(server, (counts.get(server) ?? 0) + 1).get(server);
  return lines.map((line) => line && { ...line, seq: count(line.server) });
}
